package io.ashlar.node.disk;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What the rules of disk classes ask of a disk.
 *
 * @param names the path that was given, its target, and the device's links in /dev/disk
 * @param rotational empty for a file
 */
public record DiskTraits(List<Path> names, Optional<Boolean> rotational, long bytes) {}
