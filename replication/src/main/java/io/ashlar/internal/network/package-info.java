/** Selects the local address of the storage network, for the node daemon and for preflight. */
package io.ashlar.internal.network;
