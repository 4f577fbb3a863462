package io.ashlar.backup.history;

import static io.ashlar.model.Invariants.require;

import io.ashlar.backup.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What happened to a volume after a backup, which its manifest cannot say. A note is the name of an
 * object, so one listing reads them all. Readers ignore notes that they cannot parse.
 */
public final class HistoryNotes {
  private static final String FOLDER = "history/";
  private static final Pattern PATH = Pattern.compile("([-a-z0-9]{1,64})/([a-z][-.a-z0-9]{1,200})");
  private static final String NUMBER = "([0-9]{1,10})";
  private static final Pattern REWOUND =
      Pattern.compile("rewound\\.([0-9]{1,18})\\." + NUMBER + "\\." + NUMBER);
  private static final Pattern PROMOTED =
      Pattern.compile("promoted\\.([-a-z0-9]+)\\.(vol-[-a-z0-9]+)");
  private static final Pattern TAKEN_OVER =
      Pattern.compile("taken\\.([-a-z0-9]+)\\.(vol-[-a-z0-9]+)\\." + NUMBER);

  /**
   * A standby of the noted volume was promoted with the backup of that snapshot. Unlike a {@link
   * Promotion}, it tells a second promotion of the same volume from the first.
   */
  public record Takeover(String cluster, String volume, int snapshot) {}

  /** A standby of the noted volume was promoted without a switchover. */
  public record Promotion(String cluster, String volume) {}

  private HistoryNotes() {}

  public static String of(Reversion rewind) {
    return "rewound." + rewind.atMillis() + "." + rewind.snapshot() + "." + rewind.lastSnapshot();
  }

  public static String of(Promotion promotion) {
    return "promoted." + promotion.cluster + "." + promotion.volume;
  }

  public static String of(Takeover takeover) {
    return "taken." + takeover.cluster + "." + takeover.volume + "." + takeover.snapshot;
  }

  public static List<Takeover> takeovers(Collection<String> notes) {
    return matching(TAKEN_OVER, notes)
        .map(it -> new Takeover(it.group(1), it.group(2), number(it.group(3))))
        .toList();
  }

  /** Oldest first. */
  public static List<Reversion> reversions(Collection<String> notes) {
    return matching(REWOUND, notes)
        .map(it ->
            new Reversion(Long.parseLong(it.group(1)), number(it.group(2)), number(it.group(3))))
        .filter(it -> it.snapshot() <= it.lastSnapshot())
        .sorted(
            Comparator.comparingInt(Reversion::lastSnapshot).thenComparingLong(Reversion::atMillis))
        .toList();
  }

  public static List<Promotion> promotions(Collection<String> notes) {
    return matching(PROMOTED, notes).map(it -> new Promotion(it.group(1), it.group(2))).toList();
  }

  private static int number(String digits) {
    return (int) Math.min(Long.parseLong(digits), Integer.MAX_VALUE);
  }

  private static Stream<Matcher> matching(Pattern kind, Collection<String> notes) {
    return notes.stream().distinct().map(kind::matcher).filter(Matcher::matches);
  }

  /** Stores {@code VOLUME/NOTE}. Idempotent. */
  public static void add(ObjectStore store, String path) {
    require(PATH.matcher(path).matches(), "invalid history note '%s'", path);
    store.put(FOLDER + path, ByteBuffer.wrap(new byte[] {'{', '}'}));
  }

  /** By volume. */
  public static Map<String, List<String>> list(ObjectStore store) {
    Map<String, List<String>> notes = new TreeMap<>();
    store.list(
        FOLDER,
        object -> {
          Matcher path = PATH.matcher(object.key().substring(FOLDER.length()));
          if (path.matches()) {
            notes.computeIfAbsent(path.group(1), _ -> new ArrayList<>()).add(path.group(2));
          }
        });
    return notes;
  }
}
