package io.ashlar.controller.platform.access;

import java.util.Locale;

/** What a caller may do. Each role includes those before it. */
public enum Role {
  NONE,
  VIEWER,
  ADMIN;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
