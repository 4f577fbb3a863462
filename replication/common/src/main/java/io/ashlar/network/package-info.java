/** The storage network: a node's address in it, and the health of its links. */
package io.ashlar.network;
