package io.ashlar.model;

import java.util.Map;
import java.util.TreeMap;

/** A volume's quality-of-service limits, per second, by parameter key. Unset ones are absent. */
public record IoLimits(Map<String, Long> rates) {
  public static final IoLimits NONE = new IoLimits(Map.of());

  public IoLimits {
    rates = Map.copyOf(rates);
  }

  /** From a volume's normalised settings. */
  public static IoLimits of(Map<String, String> settings) {
    Map<String, Long> rates = new TreeMap<>();
    for (VolumeParameter parameter : VolumeParameter.values()) {
      if (settings.containsKey(parameter.key())
          && (parameter.type() == ParameterType.IOPS
              || parameter.type() == ParameterType.BANDWIDTH)) {
        parameter
            .type()
            .canonical(parameter.in(settings))
            .map(Long::valueOf)
            .filter(rate -> rate > 0)
            .ifPresent(rate -> rates.put(parameter.key(), rate));
      }
    }
    return new IoLimits(rates);
  }

  /** 0 if there is no limit. */
  public long rate(VolumeParameter parameter) {
    return rates.getOrDefault(parameter.key(), 0L);
  }
}
