/**
 * The storage network: a node's address in it, and the health of its links. It may use only {@code
 * model} of its module.
 */
package io.ashlar.network;
