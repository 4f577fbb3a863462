package io.ashlar.cli.migrate;

/** The step that a migration runs next. The names are stored. */
enum Phase {
  COPYING("Copying while the workload runs"),
  STOPPING("Stopping the workload"),
  VERIFYING("Copying the last changes and verifying the copy"),
  SWITCHING("Binding the claim to the new volume and starting the workload"),
  DONE(""),
  /** The last pass has failed. Leads back to COPYING. */
  RESTORING("The last pass failed: starting the workload on the old volume"),
  /** A rollback before the claim could use the copy. Leads to DISCARDING. */
  CANCELLING("Binding the claim to the old volume and starting the workload"),
  DISCARDING("Deleting the copy"),
  /** A rollback after that, which keeps both volumes. */
  REVERTING("Binding the claim to the old volume and restarting the workload");

  private final String description;

  Phase(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  boolean isRollback() {
    return this == CANCELLING || this == DISCARDING || this == REVERTING;
  }

  Phase rollback() {
    return switch (this) {
      case COPYING -> DISCARDING;
      case STOPPING, VERIFYING, RESTORING -> CANCELLING;
      case SWITCHING, DONE -> REVERTING;
      case CANCELLING, DISCARDING, REVERTING -> this;
    };
  }
}
