package io.ashlar.cli.migrate;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.Workload;
import java.util.ArrayList;
import java.util.List;

/**
 * All that is needed to resume or roll back a migration. {@link MigrationStore} keeps it as JSON.
 */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
final class MigrationState {
  Phase phase = Phase.COPYING;

  /**
   * Identifies the command that started or resumed it last. An earlier one that still runs gives
   * up.
   */
  String runner;

  Plan plan;

  /** The manifest of the claim on its old volume. */
  ObjectNode claim;

  /** A pod of the workload, reduced to what the copy pods inherit. */
  PodTraits traits;

  /** The new PersistentVolume, once it is known. */
  String target = "";

  /** Those that have been or are about to be stopped. */
  List<Workload> workloads = new ArrayList<>();

  /** Why the last pass failed. */
  String failure = "";
}
