package io.ashlar.controller.cluster.request;

import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One page of a sorted list. A token holds the sort key of a page's last entry, so it stays valid
 * when entries are deleted.
 *
 * @param nextToken empty on the last page
 */
public record Page<T>(List<T> entries, String nextToken) {
  /** At about 200 bytes an entry, a page stays below gRPC's 4 MiB message limit. */
  private static final int ENTRIES_MAX = 10_000;

  private static final String TOKEN_PREFIX = "after-";

  /**
   * @param entriesMax 0 for the maximum
   * @param token of the previous page; empty for the first
   */
  public static Page<Versioned<VolumeRecord>> ofVolumes(
      List<Versioned<VolumeRecord>> all,
      int entriesMax,
      String token,
      Predicate<VolumeRecord> filter) {
    return of(
        all.stream().filter(volume -> filter.test(volume.value())),
        Versioned::key,
        VolumeKeys::isKey,
        entriesMax,
        token);
  }

  /**
   * @param sorted ascending by {@code sortKey}, which is unique
   * @param isSortKey validates the key in a token
   */
  public static <T> Page<T> of(
      Stream<T> sorted,
      Function<T, String> sortKey,
      Predicate<String> isSortKey,
      int entriesMax,
      String token) {
    Checks.requireEntriesMax(entriesMax);
    String after = after(token, isSortKey);
    int size = entriesMax == 0 ? ENTRIES_MAX : Math.min(entriesMax, ENTRIES_MAX);
    List<T> rest =
        sorted
            .filter(entry -> after.isEmpty() || sortKey.apply(entry).compareTo(after) > 0)
            .limit(size + 1L)
            .toList();
    boolean more = rest.size() > size;
    List<T> page = more ? rest.subList(0, size) : rest;
    return new Page<>(List.copyOf(page), more ? TOKEN_PREFIX + sortKey.apply(page.getLast()) : "");
  }

  private static String after(String token, Predicate<String> isSortKey) {
    if (token.isEmpty()) {
      return "";
    }
    String key = token.startsWith(TOKEN_PREFIX) ? token.substring(TOKEN_PREFIX.length()) : "";
    if (!isSortKey.test(key)) {
      throw new RefusedException(
          Kind.BAD_TOKEN, "starting_token is not valid: list again without it");
    }
    return key;
  }
}
