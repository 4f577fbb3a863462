/**
 * The ublk front-end: block requests arrive on the data loop through io_uring. It may use {@code
 * node.frontend.driver} and the packages below that.
 */
package io.ashlar.node.frontend.ublk;
