/**
 * The device life cycle that NBD and ublk share: the kernel keeps their devices across restarts.
 */
package io.ashlar.node.frontend.driver;
