package io.ashlar.controller.csi;

import io.ashlar.controller.internal.volume.RestoreSeed;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/**
 * @deprecated use {@link RestoreSeed}
 */
@Deprecated
public record VolumeSeed(Restore restore, Optional<WrappedKey> key, Map<String, String> defaults) {}
