package io.ashlar.controller.state;

import java.util.Map;
import java.util.Optional;

/**
 * The member of a replicated application that a claim belongs to, by the labels that its operator
 * sets. One member can have several claims, and needs all of them. Pure.
 *
 * @param pool empty unless the application's members come in sets that may have different roles
 */
record OperatorMember(String application, String pool, String name) {
  /** Percona's PostgreSQL operator is a fork of Crunchy Data's, and has kept its labels. */
  private static final String CRUNCHY = "postgres-operator.crunchydata.com/";

  static Optional<OperatorMember> of(VolumeSpec spec) {
    if (spec.claim().isEmpty() || spec.claim().get().metadata().isEmpty()) {
      return Optional.empty();
    }
    ClaimState claim = spec.claim().get();
    Map<String, String> labels = claim.metadata().get().labels();
    if (labels.containsKey("cnpg.io/cluster") && labels.containsKey("cnpg.io/instanceName")) {
      return Optional.of(
          new OperatorMember(
              "cnpg:" + labels.get("cnpg.io/cluster"), "", labels.get("cnpg.io/instanceName")));
    }
    if (labels.containsKey(CRUNCHY + "cluster") && labels.containsKey(CRUNCHY + "instance")) {
      return Optional.of(
          new OperatorMember(
              "crunchy:" + labels.get(CRUNCHY + "cluster"), "", labels.get(CRUNCHY + "instance")));
    }
    if ("Kafka".equals(labels.get("strimzi.io/kind")) && labels.containsKey("strimzi.io/name")) {
      // No label names the Kafka node, but the claim's name ends in its ID.
      return Optional.of(
          new OperatorMember(
              "strimzi:" + labels.get("strimzi.io/name"),
              labels.getOrDefault("strimzi.io/pool-name", ""),
              claim.name().substring(claim.name().lastIndexOf('-') + 1)));
    }
    return Optional.empty();
  }
}
