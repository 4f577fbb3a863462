package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Identity;

/** The caller as text. */
public final class IdentityView {
  private IdentityView() {}

  public static String text(Identity caller) {
    Details details = new Details().add("User", caller.user()).add("Role", caller.role());
    caller.namespaces().ifPresent(it -> details.add("Namespaces", String.join(", ", it)));
    return details.text();
  }
}
