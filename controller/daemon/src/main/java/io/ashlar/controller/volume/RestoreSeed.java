package io.ashlar.controller.volume;

import io.ashlar.controller.state.Restore;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/**
 * The initial state of a volume that a backup or an image will fill.
 *
 * @param key of an encrypted backup, which the volume inherits as a clone does
 * @param defaults parameters that apply unless the request sets them
 */
public record RestoreSeed(
    Restore restore, Optional<WrappedKey> key, Map<String, String> defaults) {}
