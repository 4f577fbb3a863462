/**
 * Translates CSI requests into calls of the services. It may use {@code controller.protection} and
 * the packages below that.
 *
 * <p>Handlers run on virtual threads.
 */
package io.ashlar.controller.csi;
