package io.ashlar.planted;

import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A replacement in one class. It matches Java tokens, so whitespace and comments do not count. */
record Edit(String className, String find, String replacement) {
  private static final Pattern COMMENT_OR_TOKEN =
      Pattern.compile(
          "(?s)//[^\\n]*|/\\*.*?\\*/|(\"(?:\\\\.|[^\"\\\\\\n])*+\"|'(?:\\\\.|[^'])'|\\w+|\\S)");

  /** Requires exactly one match. */
  String applyTo(String source) {
    List<MatchResult> tokens = tokens(source);
    List<String> haystack = tokens.stream().map(MatchResult::group).toList();
    List<String> needle = tokens(find).stream().map(MatchResult::group).toList();
    int first = Collections.indexOfSubList(haystack, needle);
    if (first < 0 || first != Collections.lastIndexOfSubList(haystack, needle)) {
      throw new IllegalArgumentException(
          "%s has %s for: %s"
              .formatted(className, first < 0 ? "no match" : "several matches", find));
    }
    return source.substring(0, tokens.get(first).start())
        + replacement
        + source.substring(tokens.get(first + needle.size() - 1).end());
  }

  private static List<MatchResult> tokens(String java) {
    return COMMENT_OR_TOKEN.matcher(java).results().filter(match -> match.start(1) >= 0).toList();
  }
}
