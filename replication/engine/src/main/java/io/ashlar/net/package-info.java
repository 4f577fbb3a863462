/**
 * Implements links over TCP with Netty, on the data loop of their volume. It may use {@code wire}
 * and the packages below that.
 */
package io.ashlar.net;
