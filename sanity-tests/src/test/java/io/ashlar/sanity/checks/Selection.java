package io.ashlar.sanity.checks;

import io.ashlar.sanity.checks.Check.Need;
import io.ashlar.sanity.checks.Check.Tier;
import io.ashlar.sanity.checks.Definition.Counts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses the checks of a run, and their counts. */
final class Selection {
  /** What CI spends on affected checks beyond its fixed ones. */
  private static final long AFFECTED_SECONDS = 300;

  private final Workspace workspace;
  private final Options options;
  private final History history;
  private final List<Definition> checks;
  private final Map<Definition, Counts> selected = new LinkedHashMap<>();
  private final Map<Definition, String> due = new HashMap<>();

  Selection(Workspace workspace, Options options, History history, List<Definition> all) {
    this.workspace = workspace;
    this.options = options;
    this.history = history;
    checks =
        all.stream().filter(check -> options.without().stream().noneMatch(check::isIn)).toList();
  }

  Map<Definition, Counts> select(boolean privileged) throws IOException, InterruptedException {
    switch (options.mode()) {
      case DEFAULT -> {
        add(Counts.SHORT, inTiers(Tier.DEFAULT));
        if (!privileged) {
          add(
              Counts.SHORT,
              inTiers(Tier.CI).stream().filter(check -> check.needs(Need.LOOPBACK)).toList());
        }
      }
      case SHORT -> add(Counts.SHORT, options.named());
      case SMALL -> add(Counts.SMALL, options.named());
      case LARGE -> add(Counts.FULL, options.named());
      case CHANGED -> add(Counts.SMALL, Changes.affected(workspace, checks));
      case ALL -> add(Counts.SMALL, checks);
      case FULL -> {
        add(Counts.SMALL, checks);
        add(Counts.FULL, options.named().isEmpty() ? checks : options.named());
      }
      case DUE -> addDue();
      case CI -> {
        add(Counts.SHORT, inTiers(Tier.DEFAULT, Tier.CI, Tier.SHORT));
        addShare();
        addAffected();
      }
    }
    keepPart();
    return selected;
  }

  private List<Definition> inTiers(Tier... tiers) {
    return checks.stream().filter(check -> check.isIn(tiers)).toList();
  }

  private void add(Counts counts, List<Definition> more) {
    more.stream().filter(checks::contains).forEach(check -> selected.put(check, counts));
  }

  private void addFitting(List<Definition> candidates, long seconds) {
    long left = seconds;
    for (Definition check : candidates) {
      long cost = history.seconds(check, Counts.SMALL);
      if (cost <= left && !selected.containsKey(check)) {
        selected.put(check, Counts.SMALL);
        left -= cost;
      }
    }
  }

  /** Why {@code --due} selects the check; empty if nothing that it covers has changed. */
  String whyDue(Definition check) {
    return due.getOrDefault(check, "");
  }

  private void findDue() throws IOException, InterruptedException {
    Map<String, Optional<Changes>> since = new HashMap<>();
    for (Definition check : checks) {
      Optional<String> commit = history.lastCommit(check);
      if (commit.isEmpty()) {
        due.put(check, "no pass");
        continue;
      }
      if (!since.containsKey(commit.get())) {
        since.put(commit.get(), Changes.since(workspace, commit.get()));
      }
      Optional<Changes> changes = since.get(commit.get());
      List<String> reasons =
          changes.isPresent() ? changes.get().reasons(check) : List.of("unknown");
      if (!reasons.isEmpty()) {
        due.put(check, "changed since " + commit.get() + ": " + String.join(" ", reasons));
      }
    }
  }

  private void addDue() throws IOException, InterruptedException {
    findDue();
    long seconds = 60L * options.minutes();
    addFitting(
        checks.stream().filter(due::containsKey).sorted(history.oldestPassFirst()).toList(),
        seconds);
    Options.require(
        due.isEmpty() || !selected.isEmpty(), "no check fits in " + options.minutes() + " min");
    mention(
        "longer than " + options.minutes() + " min",
        checks.stream()
            .filter(
                check -> due.containsKey(check) && history.seconds(check, Counts.SMALL) > seconds)
            .toList());
  }

  /** One check of the rotation, if one is asked for. */
  private void addShare() {
    if (!workspace.isSet("ASHLAR_TURN") && !workspace.isSet("ASHLAR_SHARE")) {
      return;
    }
    List<Definition> rotation = inTiers(Tier.ROTATING, Tier.SHORT);
    long share = number("ASHLAR_SHARE", number("ASHLAR_TURN", 0) % rotation.size() + 1);
    Options.require(
        share >= 1 && share <= rotation.size(),
        "invalid ASHLAR_SHARE '%d': expected 1 to %d".formatted(share, rotation.size()));
    List<Definition> chosen = List.of(rotation.get((int) share - 1));
    mention("share %d of %d".formatted(share, rotation.size()), chosen);
    add(Counts.SMALL, chosen);
  }

  private long number(String variable, long fallback) {
    String given = workspace.variable(variable, Long.toString(fallback));
    return Long.parseLong(Options.value(variable, given, "[0-9]{1,18}", "a number"));
  }

  private void addAffected() throws IOException, InterruptedException {
    if (workspace.isSet("ASHLAR_BASE")) {
      List<Definition> affected = Changes.affected(workspace, checks);
      addFitting(
          affected.stream().filter(check -> check.isIn(Tier.ROTATING)).toList(), AFFECTED_SECONDS);
      mention(
          "affected, but left to --due",
          affected.stream().filter(check -> !selected.containsKey(check)).toList());
    }
  }

  /** Ignores measured durations: the parts run on different machines, and must cover everything. */
  private void keepPart() {
    List<Definition> order = new ArrayList<>(selected.keySet());
    order.sort(
        Comparator.comparingLong(History::typicalSeconds)
            .reversed()
            .thenComparing(Definition::name));
    for (int i = 0; i < order.size(); i++) {
      if (i % options.parts() != options.part() - 1) {
        selected.remove(order.get(i));
      }
    }
  }

  private void mention(String title, List<Definition> some) {
    if (!some.isEmpty()) {
      workspace.err().println(title + ": " + Definition.names(some));
    }
  }
}
