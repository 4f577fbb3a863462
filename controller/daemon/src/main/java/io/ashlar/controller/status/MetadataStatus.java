package io.ashlar.controller.status;

import java.util.List;

/**
 * The state of the metadata store.
 *
 * @param featureLevelWaitsFor why the level is not raised; empty if nothing holds it back
 */
public record MetadataStatus(
    int featureLevel, List<String> featureLevelWaitsFor, int unreadableRecords) {}
