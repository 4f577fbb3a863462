package io.ashlar.store.map;

/** Identifies an index page by its map, its level and its number within the level. */
record LoadKey(VolumeMap map, boolean leaf, long number) {}
