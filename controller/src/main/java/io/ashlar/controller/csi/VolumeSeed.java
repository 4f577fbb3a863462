package io.ashlar.controller.csi;

import io.ashlar.controller.state.backup.Restore;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/**
 * How a volume begins that a backup or an image will fill.
 *
 * @param key of an encrypted backup, which the volume inherits as a clone does
 * @param defaults parameters that apply unless the request sets them
 */
public record VolumeSeed(Restore restore, Optional<WrappedKey> key, Map<String, String> defaults) {}
