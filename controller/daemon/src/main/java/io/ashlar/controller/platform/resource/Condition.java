package io.ashlar.controller.platform.resource;

import io.fabric8.generator.annotation.Required;
import java.time.Instant;
import java.util.List;

/** A status condition in the conventional form, for {@code kubectl wait} and GitOps tools. */
public record Condition(
    @Required String type,
    @Required String status,
    String reason,
    String message,
    Long observedGeneration,
    String lastTransitionTime) {
  public static final String TRUE = "True";
  public static final String FALSE = "False";
  public static final String UNKNOWN = "Unknown";

  /** Without a time; {@link #since} adds it. */
  public static Condition of(
      Declared<?, ?> resource, String type, String status, String reason, String message) {
    return new Condition(type, status, reason, message, resource.generation(), null);
  }

  /**
   * Keeps the transition time while the status is unchanged.
   *
   * @param before may be null
   */
  public Condition since(List<Condition> before, long nowMillis) {
    String time =
        (before == null ? List.<Condition>of() : before)
            .stream()
                .filter(it ->
                    type.equals(it.type)
                        && status.equals(it.status)
                        && it.lastTransitionTime != null)
                .map(Condition::lastTransitionTime)
                .findFirst()
                .orElseGet(() -> Instant.ofEpochSecond(nowMillis / 1000).toString());
    return new Condition(type, status, reason, message, observedGeneration, time);
  }
}
