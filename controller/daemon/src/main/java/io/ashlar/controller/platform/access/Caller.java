package io.ashlar.controller.platform.access;

/**
 * An authenticated user.
 *
 * @param claims rights by namespace, which add to the role
 */
public record Caller(String user, Role role, ClaimRights claims) {
  /** The Unix socket admits only root and the controller's user. */
  public static final Caller LOCAL = new Caller("unix-socket", Role.ADMIN);

  public Caller(String user, Role role) {
    this(user, role, ClaimRights.NONE);
  }
}
