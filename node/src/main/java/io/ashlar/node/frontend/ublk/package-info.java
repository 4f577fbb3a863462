/** The ublk front-end: block requests arrive on the data loop through io_uring. */
package io.ashlar.node.frontend.ublk;
