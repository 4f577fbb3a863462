package io.ashlar.controller.csi;

import io.ashlar.controller.internal.volume.ClaimSource;
import java.util.Map;

/**
 * @deprecated use {@link ClaimSource}
 */
@Deprecated
@FunctionalInterface
public interface ClaimLabels extends ClaimSource {
  ClaimLabels NONE = (namespace, name) -> Map.of();
}
