package io.ashlar.store.map;

/** Identifies an index page by its map, its level and its number within the level. */
record PageKey(VolumeMap map, boolean leaf, long number) {}
