/**
 * The device life cycle that NBD and ublk share: the kernel keeps their devices across restarts. It
 * may use {@code node.loop} and the packages below that.
 */
package io.ashlar.node.frontend.driver;
