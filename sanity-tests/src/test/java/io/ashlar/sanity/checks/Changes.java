package io.ashlar.sanity.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files that have changed since a commit, uncommitted ones too, and what they can break. */
final class Changes {
  private final Path top;
  private final List<String> files;
  private final Set<ProductFeature> features = EnumSet.noneOf(ProductFeature.class);

  Changes(Path top, FeatureMap map, List<String> files) {
    this.top = top;
    this.files = files;
    files.forEach(file -> map.rowOf(file).ifPresent(row -> features.add(row.feature())));
  }

  /** Empty if git does not know the commit. */
  static Optional<Changes> since(Workspace workspace, String commit)
      throws IOException, InterruptedException {
    Workspace.Result tracked =
        workspace.git("diff", "--name-only", "--no-renames", "--end-of-options", commit, "--");
    if (!tracked.succeeded()) {
      return Optional.empty();
    }
    String untracked = workspace.git("ls-files", "--others", "--exclude-standard").output();
    List<String> files = Stream.concat(tracked.output().lines(), untracked.lines()).toList();
    return Optional.of(new Changes(workspace.top(), FeatureMap.read(workspace.top()), files));
  }

  /** The checks that the changes since ASHLAR_BASE, the upstream branch or main can break. */
  static List<Definition> affected(Workspace workspace, List<Definition> checks)
      throws IOException, InterruptedException {
    List<String> bases =
        workspace.isSet("ASHLAR_BASE")
            ? List.of(workspace.variable("ASHLAR_BASE", ""))
            : List.of("@{upstream}", "origin/main", "main");
    for (String name : bases) {
      Workspace.Result base = workspace.git("merge-base", "--", "HEAD", name);
      Optional<Changes> changes =
          base.succeeded() ? since(workspace, base.output()) : Optional.empty();
      if (changes.isPresent()) {
        return changes.get().affected(checks);
      }
    }
    workspace
        .err()
        .println("no base commit: every file counts as changed. Set ASHLAR_BASE to narrow that.");
    return checks;
  }

  List<Definition> affected(List<Definition> checks) throws IOException {
    List<Definition> affected = new ArrayList<>();
    for (Definition check : checks) {
      if (!reasons(check).isEmpty()) {
        affected.add(check);
      }
    }
    return affected;
  }

  /** The check's features that have changed, or else the first of its other files that has. */
  List<String> reasons(Definition check) throws IOException {
    List<String> changed =
        check.covers().stream().filter(features::contains).map(Enum::name).toList();
    if (!changed.isEmpty()) {
      return changed;
    }
    Predicate<String> covered = ownCode(top, check);
    for (Pattern path : check.paths()) {
      covered = covered.or(path.asPredicate());
    }
    return files.stream().filter(covered).limit(1).toList();
  }

  /** A class's package; or a script, with the libraries and test code that it names. */
  private static Predicate<String> ownCode(Path top, Definition check) throws IOException {
    if (!check.isScript()) {
      String directory = check.source().getParent() + "/";
      return file -> file.replace("/src/main/", "/src/test/").startsWith(directory);
    }
    String command = check.runs().getFirst().command();
    String text = command.isEmpty() ? Files.readString(top.resolve(check.script())) : command;
    return file -> {
      if (file.matches("sanity-tests/src/\\w+/java/.*\\.java")) {
        String type = file.replaceAll(".*?/java/|\\.java$", "").replace('/', '.');
        int name = type.lastIndexOf('.') + 1;
        return text.contains(type.substring(0, name))
            || text.contains("scenario " + type.substring(name));
      }
      return file.equals(check.script())
          || (file.startsWith("deploy/dev/lib/") && text.contains(file));
    };
  }
}
