package io.ashlar.node.pool;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A disk or a configured path that the pool does not use.
 *
 * @param id present if it is one of the node's disks, which is then missing from the pool
 * @param path where it is, or was last
 */
record LeftOutDisk(Optional<Long> id, Path path, String reason) {}
