/** Finds the store loop that has a replica. */
package io.ashlar.node.loop.internal;
