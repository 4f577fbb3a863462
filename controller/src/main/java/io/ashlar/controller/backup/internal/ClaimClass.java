package io.ashlar.controller.backup.internal;

import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.state.internal.ClaimTemplate;
import java.util.Map;

/**
 * What a StorageClass gives a claim that is restored from a backup.
 *
 * @param parameters for its volume
 */
public record ClaimClass(ClaimTemplate template, Map<String, String> parameters) {
  /**
   * @param storageClass empty for the default one, the only one, or the chart's
   * @param keySecret has the wrapping key, in case the class names none; or empty
   */
  public record Request(
      String namespace,
      String name,
      String storageClass,
      String volumeName,
      VolumeUse use,
      String keySecret) {}
}
