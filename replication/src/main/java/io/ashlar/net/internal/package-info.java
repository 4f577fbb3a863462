/** Parts of the transport that are not released interfaces. */
package io.ashlar.net.internal;
