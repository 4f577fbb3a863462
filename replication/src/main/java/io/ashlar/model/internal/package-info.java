/** Values that the daemons share, and that are no supported interface. */
package io.ashlar.model.internal;
