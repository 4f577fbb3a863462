package io.ashlar.controller.state;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/** Hashes for derived names. */
public final class Sha256 {
  private Sha256() {}

  public static String hex(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
  }
}
