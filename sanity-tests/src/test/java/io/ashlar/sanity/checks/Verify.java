package io.ashlar.sanity.checks;

import io.ashlar.sanity.checks.Definition.Counts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * {@code deploy/dev/verify}. It starts before the build, so it can use only the JDK and this
 * package.
 */
final class Verify {
  private Verify() {}

  static void main(String[] arguments) throws InterruptedException {
    Path top = Path.of("").toAbsolutePath();
    System.exit(
        run(new Workspace(top, System.getenv(), System.out, System.err), List.of(arguments)));
  }

  /** Returns the exit status. */
  static int run(Workspace workspace, List<String> arguments) throws InterruptedException {
    List<Definition> checks = List.of();
    try {
      checks = Catalog.read(workspace.top());
      if (arguments.contains("-h") || arguments.contains("--help")) {
        workspace.out().print(usage(checks));
        return 0;
      }
      return verify(workspace, Options.parse(arguments, checks), checks) ? 0 : 1;
    } catch (Options.UsageException wrong) {
      workspace.err().print("verify: " + wrong.getMessage() + "\n" + usage(checks));
      return 2;
    } catch (IOException failed) {
      // A subclass's message is only a path.
      workspace
          .err()
          .println(
              "verify: " + (failed.getClass() == IOException.class ? failed.getMessage() : failed));
      return 1;
    }
  }

  private static String usage(List<Definition> checks) {
    return Options.USAGE + Definition.names(checks).replaceAll("(.{1,110})( |$)", "  $1\n");
  }

  private static boolean verify(Workspace workspace, Options options, List<Definition> all)
      throws IOException, InterruptedException {
    Workspace.Result privileges = workspace.query("deploy/dev/lib/privileges");
    History history = new History(workspace);
    Selection selection = new Selection(workspace, options, history, all);
    Map<Definition, Counts> checks = selection.select(privileges.succeeded());
    int selected = checks.size();
    long seconds = Scheduler.estimateSeconds(checks, history);
    String estimate =
        "%d checks, roughly %d min once built".formatted(selected, Math.ceilDiv(seconds, 60));
    if (options.list()) {
      checks.keySet().stream()
          .sorted(
              Comparator.comparing(check -> Scheduler.Stage.of(check, checks.get(check), history)))
          .map(check -> check.name() + " " + checks.get(check) + "  " + selection.whyDue(check))
          .forEach(line -> workspace.out().println(line.strip()));
      workspace.err().println(estimate);
      return true;
    }

    String commit =
        workspace
            .query("git describe --always --dirty --abbrev=8 --exclude '*' || echo unknown")
            .output();
    Results results = new Results(workspace.out(), commit);
    List<Definition> privileged =
        checks.keySet().stream().filter(Definition::needsPrivileges).toList();
    if (!privileges.succeeded() && !privileged.isEmpty()) {
      workspace
          .out()
          .println(
              "verify: "
                  + privileges.output()
                  + ", so these checks cannot run: "
                  + Definition.names(privileged));
      if (options.mode() == Options.Mode.CI || workspace.variable("CI", "").equals("true")) {
        throw new IOException(
            "CI must not skip them. Run it as root, with namespaces, FUSE and loop devices.");
      }
      if (privileged.size() == selected) {
        return false;
      }
      for (Definition check : privileged) {
        checks.remove(check);
        results.skip(check, privileges.output());
      }
    }
    workspace.out().println("commit " + commit + ": " + estimate);
    if (workspace.isSet("ASHLAR_SEED")) {
      workspace.out().println("ASHLAR_SEED=" + workspace.variable("ASHLAR_SEED", ""));
    }
    new Scheduler(workspace, options, history, checks, results).run();
    if (options.mode() != Options.Mode.DEFAULT) {
      results.showTrailers();
    }
    return results.summarize(selected);
  }
}
