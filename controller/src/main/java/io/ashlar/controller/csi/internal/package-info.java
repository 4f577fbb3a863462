/** Translates CSI requests for the services. */
package io.ashlar.controller.csi.internal;
