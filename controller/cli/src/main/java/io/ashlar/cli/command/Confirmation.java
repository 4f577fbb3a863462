package io.ashlar.cli.command;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.util.List;
import picocli.CommandLine.Option;

/** Asks the user before a destructive action. As a mixin, it adds {@code --yes}. */
public final class Confirmation {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /** {@link #ask Asks}, unless --yes was given. */
  public void require(String question, String outcome) throws Failure {
    if (!yes) {
      ask(question, outcome);
    }
  }

  public static void askToDelete(List<String> objects) throws Failure {
    String what = Terminal.printable(String.join("; ", objects));
    boolean one = objects.size() == 1;
    ask(
        "Delete %s and all %s data?".formatted(what, one ? "its" : "their"),
        what + (one ? " was" : " were") + " not deleted");
  }

  /**
   * Fails unless a user at the terminal confirms.
   *
   * @param outcome what the error says has not happened
   */
  public static void ask(String question, String outcome) throws Failure {
    boolean confirmed =
        Terminal.console()
            .map(console -> console.readLine("%s (yes/no) ", question))
            .filter("yes"::equals)
            .isPresent();
    if (!confirmed) {
      throw new Failure(
          ExitCodes.FAILED, outcome + ": confirmation is required", "Add --yes to confirm.");
    }
  }
}
