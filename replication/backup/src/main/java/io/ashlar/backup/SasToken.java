package io.ashlar.backup;

import io.ashlar.text.RawPaths;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An Azure shared access signature. Only {@link #query} reveals the signature. */
public final class SasToken {
  private static final Duration WARNING = Duration.ofDays(7);
  private static final Pattern CONNECTION_STRING = Pattern.compile("SharedAccessSignature=([^;]*)");

  private final String query;
  private final Map<String, String> fields = new HashMap<>();

  /** Takes each form that the Azure portal offers: a token, a URL or a connection string. */
  public SasToken(String text) {
    Matcher entry = CONNECTION_STRING.matcher(text);
    String token = entry.find() ? entry.group(1) : text;
    query = token.substring(token.indexOf('?') + 1).strip();
    for (String field : query.split("&", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        fields.put(parts[0], parts[1]);
      }
    }
  }

  public String query() {
    return query;
  }

  public boolean isSigned() {
    return !fields.getOrDefault("sig", "").isEmpty();
  }

  /** A user delegation SAS also ends with its key. Empty if a stored access policy has the time. */
  public Optional<Instant> expiry() {
    return Stream.of("se", "ske").flatMap(it -> time(it).stream()).min(Comparator.naturalOrder());
  }

  /** A week before the expiry, or for the last quarter of a shorter life. */
  public Optional<Instant> warningTime() {
    return expiry()
        .map(end ->
            end.minus(
                time("st")
                    .or(() -> time("skt"))
                    .map(start -> Duration.between(start, end).dividedBy(4))
                    .filter(it -> it.compareTo(WARNING) < 0)
                    .orElse(WARNING)));
  }

  /** Why the token is not valid at this time, and the remedy. */
  public Optional<String> invalidityAt(Instant now) {
    return expiry()
        .filter(it -> !it.isAfter(now))
        .map("the SAS token expired at %s: renew AZURE_STORAGE_SAS_TOKEN"::formatted)
        .or(() ->
            time("st")
                .filter(now::isBefore)
                .map("the SAS token is valid only from %s: wait, or use another"::formatted));
  }

  private Optional<Instant> time(String field) {
    try {
      return Optional.ofNullable(fields.get(field))
          .map(RawPaths::decode)
          .map(it -> OffsetDateTime.parse(it.contains("T") ? it : it + "T00:00Z").toInstant());
    } catch (DateTimeException | IllegalArgumentException malformed) {
      return Optional.empty(); // the server decides
    }
  }
}
