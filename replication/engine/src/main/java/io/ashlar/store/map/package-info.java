/**
 * The block map: a radix tree of index pages ("nodes" in the public types), stored in the log and
 * cached within a memory budget. It reaches the log only through {@link
 * io.ashlar.store.map.NodeStore}. Loop thread only.
 */
package io.ashlar.store.map;
