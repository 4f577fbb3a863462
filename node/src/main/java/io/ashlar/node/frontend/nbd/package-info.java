/**
 * Serves volumes over the NBD protocol, on their data loop. It may use {@code node.frontend.driver}
 * and the packages below that.
 */
package io.ashlar.node.frontend.nbd;
