package io.ashlar.store.map;

/**
 * The root index page of an unreferenced subtree.
 *
 * @param replica number of its former replica
 * @param sealed whether its blocks may be encoded, and so smaller than a page
 * @param name its snapshot and its number within its level, as an {@link io.ashlar.model.Address}
 */
public record DeadNode(int replica, boolean leaf, boolean sealed, long name, long word) {}
