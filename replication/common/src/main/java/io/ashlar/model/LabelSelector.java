package io.ashlar.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A label selector in the syntax of {@code kubectl -l}. The empty selector matches everything. */
public final class LabelSelector {
  public static final LabelSelector ANY = new LabelSelector(List.of());

  private static final String NAME = "[A-Za-z0-9](?:[-\\w.]{0,61}[A-Za-z0-9])?";
  static final String KEY = "(?:[a-z0-9][-a-z0-9.]{0,252}/)?" + NAME;
  private static final Pattern VALUE = Pattern.compile("(?:" + NAME + ")?");
  private static final Pattern EXISTS = Pattern.compile("(!?) *(" + KEY + ")");
  private static final Pattern EQUALS = Pattern.compile("(" + KEY + ") *(==|=|!=)([^,]*)");
  private static final Pattern IN = Pattern.compile("(" + KEY + ") +(in|notin) *\\((.+)\\)");

  /** Far more than the selectors of real applications need. */
  public static final int CHARACTERS_MAX = 8192;

  private final List<Requirement> requirements;

  /** With no values, any value matches. */
  private record Requirement(String key, boolean negated, List<String> values) {
    boolean accepts(Optional<String> label) {
      return label.filter(it -> values.isEmpty() || values.contains(it)).isPresent() != negated;
    }
  }

  private LabelSelector(List<Requirement> requirements) {
    this.requirements = requirements;
  }

  /** Empty if the text is malformed or too long. */
  public static Optional<LabelSelector> parse(String text) {
    if (text.isBlank()) {
      return Optional.of(ANY);
    }
    if (text.length() > CHARACTERS_MAX) {
      return Optional.empty();
    }
    List<String> terms = terms(text);
    List<Requirement> parsed =
        terms.stream().flatMap(term -> requirement(term.strip()).stream()).toList();
    return parsed.size() == terms.size()
        ? Optional.of(new LabelSelector(parsed))
        : Optional.empty();
  }

  /** Splits at the commas outside sets. */
  private static List<String> terms(String text) {
    List<String> terms = new ArrayList<>();
    boolean inSet = false;
    int start = 0;
    for (int at = 0; at < text.length(); at++) {
      char next = text.charAt(at);
      inSet = next == '(' || (inSet && next != ')');
      if (next == ',' && !inSet) {
        terms.add(text.substring(start, at));
        start = at + 1;
      }
    }
    terms.add(text.substring(start));
    return terms;
  }

  private static Optional<Requirement> requirement(String term) {
    Matcher exists = EXISTS.matcher(term);
    if (exists.matches()) {
      return Optional.of(new Requirement(exists.group(2), !exists.group(1).isEmpty(), List.of()));
    }
    Matcher comparison = (term.endsWith(")") ? IN : EQUALS).matcher(term);
    if (!comparison.matches()) {
      return Optional.empty();
    }
    boolean negated = Set.of("!=", "notin").contains(comparison.group(2));
    List<String> values = Stream.of(comparison.group(3).split(",", -1)).map(String::strip).toList();
    return values.stream().allMatch(VALUE.asMatchPredicate())
        ? Optional.of(new Requirement(comparison.group(1), negated, values))
        : Optional.empty();
  }

  public boolean matches(Function<String, Optional<String>> labels) {
    return requirements.stream().allMatch(it -> it.accepts(labels.apply(it.key())));
  }
}
