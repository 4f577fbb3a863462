package io.ashlar.controller.access;

/** An authenticated user. */
public record Caller(String user, Role role) {
  /** The Unix socket admits only root and the controller's user. */
  public static final Caller LOCAL = new Caller("unix-socket", Role.ADMIN);
}
