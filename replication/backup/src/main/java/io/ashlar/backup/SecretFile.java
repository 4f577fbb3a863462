package io.ashlar.backup;

import io.ashlar.text.TextFiles;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a file of KEY=VALUE lines as a shell or dotenv would, without running anything. Errors
 * name a line and never quote the file.
 *
 * <p>A value is a shell word if it is exported or begins with a quote. Any other value is the rest
 * of its line up to a comment, as for dotenv, systemd and Docker, so that passwords with spaces,
 * quotes and backslashes need no quoting.
 */
public final class SecretFile {
  private static final String NAME = "[A-Za-z_][-\\w.]*+";

  /** The forms of POSIX shells and PowerShell. */
  private static final Pattern EXPORT =
      Pattern.compile("(?:export|readonly|(?:declare|typeset)\\h+-\\w+)\\h++|(?i:\\$env:)");

  private static final Pattern CMD_SET = Pattern.compile("(?i)set\\h++");
  private static final Pattern ASSIGNMENT = Pattern.compile("(" + NAME + ")\\h*+=");
  private static final Pattern BLANKS = Pattern.compile("\\h*+");
  private static final Pattern SEPARATORS = Pattern.compile("[\\h;]*+");
  private static final Pattern END = Pattern.compile("\\h*+(?:\\n|\\z)|\\h++#");
  private static final Pattern REST_OF_LINE = Pattern.compile("[^\\n]*+\\n?");
  private static final Pattern AFTER_WORD = Pattern.compile("#|\\n|\\z|" + NAME + "\\h*+=");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*+)}|([A-Za-z_]\\w*+))");
  private static final Pattern BRACED = Pattern.compile("\\$\\{[A-Za-z_].*}");
  private static final Pattern COMPUTED =
      Pattern.compile("\\$\\(.*\\)|`.*`|\\$[A-Z][A-Z_]*+(?=[\\s\";]|\\z)");
  private static final Pattern USED =
      Pattern.compile("AWS_.*KEY.*|AWS_SESSION_TOKEN|AZURE_STORAGE_.*|encryption-key|vault-.*");
  private static final Pattern WRAPPING_KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  /** Expansion can double a value on every line. */
  private static final int VALUE_CHARS_MAX = 64 << 10;

  private final String text;
  private final Map<String, String> entries = new HashMap<>();
  private int at;
  private int valueStart;

  private SecretFile(String text) {
    this.text = text;
  }

  /**
   * A file of bare wrapping keys, such as a saved cluster key, is the entry {@code encryption-key}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Map<String, String> parse(byte[] file) {
    String text = TextFiles.decode(file);
    if (!text.isBlank()
        && text.lines()
            .allMatch(it -> it.isBlank() || WRAPPING_KEY.matcher(it.strip()).matches())) {
      return Map.of("encryption-key", text);
    }
    SecretFile parser = new SecretFile(text);
    while (parser.at < text.length()) {
      parser.statement();
    }
    return parser.entries;
  }

  /** Lines without an assignment, such as comments and {@code set -a}, are ignored. */
  private void statement() {
    skip(BLANKS);
    boolean exported = skip(EXPORT);
    skip(CMD_SET);
    Optional<MatchResult> assignment = take(ASSIGNMENT);
    if (assignment.isEmpty()) {
      skip(REST_OF_LINE);
    }
    while (assignment.isPresent()) {
      valueStart = at;
      String name = assignment.get().group(1);
      try {
        entries.put(name, value(exported));
      } catch (IllegalArgumentException malformed) {
        if (USED.matcher(name).matches()) {
          throw malformed;
        }
        // The file may also serve a shell, with lines such as DAY=$(date).
        entries.remove(name);
        at = valueStart;
        skip(REST_OF_LINE);
        return;
      }
      exported |= skip(EXPORT);
      assignment = take(ASSIGNMENT);
    }
  }

  private String value(boolean exported) {
    if (sees(END)) {
      return "";
    }
    skip(BLANKS);
    if (!exported && peek() != '"' && peek() != '\'') {
      return restOfLine();
    }
    String word = word();
    skip(SEPARATORS);
    failUnless(
        sees(EXPORT) || sees(AFTER_WORD),
        "has text after its value: put the whole value in quotes");
    return word;
  }

  private String restOfLine() {
    StringBuilder value = new StringBuilder();
    while (!sees(END)) {
      appendExpanded(value);
    }
    return value.toString();
  }

  private String word() {
    StringBuilder value = new StringBuilder();
    while (" \t\n;".indexOf(peek()) < 0) {
      switch (peek()) {
        case '\'' -> {
          int end = text.indexOf('\'', at + 1);
          failUnless(end >= 0, "has no closing quote");
          value.append(text, at + 1, end);
          at = end + 1;
        }
        case '"' -> doubleQuoted(value);
        case '\\' -> {
          at++;
          appendEscaped(value);
        }
        default -> appendExpanded(value);
      }
    }
    return value.toString();
  }

  private void doubleQuoted(StringBuilder value) {
    for (at++; peek() != '"'; ) {
      failUnless(at < text.length(), "has no closing quote");
      if (peek() != '\\') {
        appendExpanded(value);
        continue;
      }
      at++;
      if ("\"\\$`\n".indexOf(peek()) >= 0) {
        appendEscaped(value);
      } else if (peek() == 'n') {
        value.append('\n'); // as dotenv does, for certificates and lists of keys
        at++;
      } else {
        value.append('\\');
      }
    }
    at++;
  }

  /** A backslash before the end of a line continues it. */
  private void appendEscaped(StringBuilder value) {
    if (peek() != '\n') {
      value.append(peek());
    }
    at = Math.min(at + 1, text.length());
  }

  /**
   * Appends one character, or the value of an earlier entry. A password's stray dollar sign stays.
   * A value that only a shell could compute is an error, and never becomes a wrong credential.
   */
  private void appendExpanded(StringBuilder value) {
    Matcher variable = matcher(VARIABLE);
    if (variable.lookingAt()) {
      String name = variable.group(variable.group(1) == null ? 2 : 1);
      if (entries.containsKey(name)) {
        value.append(entries.get(name));
        failUnless(value.length() <= VALUE_CHARS_MAX, "expands to more than 64 KiB");
        at = variable.end();
        return;
      }
    }
    failUnless(
        !(sees(BRACED) || (value.isEmpty() && sees(COMPUTED))),
        "takes its value from a command or an undefined variable: write the value itself, in"
            + " single quotes");
    value.append(text.charAt(at++));
  }

  /** The end of the file reads as the end of a line. */
  private char peek() {
    return at < text.length() ? text.charAt(at) : '\n';
  }

  private Matcher matcher(Pattern pattern) {
    return pattern.matcher(text).region(at, text.length());
  }

  private boolean sees(Pattern pattern) {
    return matcher(pattern).lookingAt();
  }

  private Optional<MatchResult> take(Pattern pattern) {
    Matcher matcher = matcher(pattern);
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    at = matcher.end();
    return Optional.of(matcher.toMatchResult());
  }

  private boolean skip(Pattern pattern) {
    return take(pattern).isPresent();
  }

  private void failUnless(boolean holds, String problem) {
    if (!holds) {
      long line = 1 + text.substring(0, valueStart).chars().filter(it -> it == '\n').count();
      throw new IllegalArgumentException("line " + line + " " + problem);
    }
  }
}
