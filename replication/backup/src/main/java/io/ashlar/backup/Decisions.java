package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Write-once values in an object store, by which clusters exclude each other. The store has no
 * conditional write, so a proposer writes a bid and then lists the bids: of two that compete, at
 * least one sees the other.
 */
public record Decisions(ObjectStore store) {
  private static final String WORD = "[-a-z0-9]{1,128}";

  private static final Pattern KEY =
      Pattern.compile("(bid|decided)\\.(" + WORD + ")\\.[-0-9a-f]{36}");

  /** Returns the subject's decision, or empty while another proposal competes: retry then. */
  public Optional<String> decide(String subject, String proposal) {
    require(
        subject.matches(WORD) && proposal.matches(WORD),
        "invalid subject '%s' or proposal '%s'",
        subject,
        proposal);
    String folder = "decisions/" + subject + "/";
    Optional<String> earlier = decided(subject);
    if (earlier.isPresent()) {
      return earlier;
    }
    // Each attempt has its own bid, so that a stale one cannot withdraw the winner's.
    String attempt = proposal + "." + UUID.randomUUID();
    put(folder + "bid." + attempt);
    if (!values(folder, "bid").equals(Set.of(proposal))) {
      store.delete(folder + "bid." + attempt);
      return Optional.empty();
    }
    put(folder + "decided." + attempt);
    return Optional.of(proposal);
  }

  public Optional<String> decided(String subject) {
    return values("decisions/" + subject + "/", "decided").stream().findFirst();
  }

  private void put(String key) {
    store.put(key, ByteBuffer.wrap(new byte[] {'{', '}'}));
  }

  private Set<String> values(String folder, String kind) {
    Set<String> found = new TreeSet<>();
    store.list(
        folder,
        object -> {
          Matcher key = KEY.matcher(object.key().substring(folder.length()));
          if (key.matches() && key.group(1).equals(kind)) {
            found.add(key.group(2));
          }
        });
    return found;
  }
}
