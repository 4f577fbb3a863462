package io.ashlar.controller.sim;

import io.ashlar.controller.protection.BackupContext;

/** The services of a simulated controller without nodes, for tests that only need their shape. */
public final class IdleController {
  private IdleController() {}

  public static BackupContext backups() {
    ModelSite site = new ClusterRun(1, Preset.MIXED).site;
    site.awaitLeader();
    return site.backups();
  }
}
