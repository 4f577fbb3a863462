package io.ashlar.controller.csi;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Pages of a list in the order of its entries' places. A token names the last place of its page, so
 * it stays good when that entry, or any other, is deleted.
 *
 * @param nextToken empty if this was the last page
 */
public record Pages<T>(List<T> entries, String nextToken) {
  /** Clients take 4 MiB of answer; about 200 bytes an entry leave room. */
  static final int ENTRIES_MAX = 10_000;

  private static final String TOKEN_PREFIX = "after-";

  /**
   * @param entriesMax 0 for as many as may be
   * @param token of the page before; empty for the first one
   */
  public static Pages<Versioned<VolumeRecord>> ofVolumes(
      List<Versioned<VolumeRecord>> all,
      int entriesMax,
      String token,
      Predicate<VolumeRecord> wantedOnes) {
    return page(
        all.stream().filter(volume -> wantedOnes.test(volume.value())),
        Versioned::key,
        VolumeKeys::isKey,
        entriesMax,
        token);
  }

  /**
   * @param all in the order of their places
   * @param place text that tells an entry from all others
   * @param isPlace whether a text may be one
   */
  public static <T> Pages<T> page(
      Stream<T> all,
      Function<T, String> place,
      Predicate<String> isPlace,
      int entriesMax,
      String token) {
    Requests.requireEntriesMax(entriesMax);
    String after = after(token, isPlace);
    int wanted = entriesMax == 0 ? ENTRIES_MAX : Math.min(entriesMax, ENTRIES_MAX);
    List<T> rest =
        all.filter(entry -> place.apply(entry).compareTo(after) > 0).limit(wanted + 1L).toList();
    boolean more = rest.size() > wanted;
    List<T> page = more ? rest.subList(0, wanted) : rest;
    return new Pages<>(List.copyOf(page), more ? TOKEN_PREFIX + place.apply(page.getLast()) : "");
  }

  private static String after(String token, Predicate<String> isPlace) {
    if (token.isEmpty()) {
      return "";
    }
    String place = token.startsWith(TOKEN_PREFIX) ? token.substring(TOKEN_PREFIX.length()) : "";
    if (!isPlace.test(place)) {
      throw new RefusedException(
          Kind.BAD_TOKEN, "starting_token is none of ours: list again without it");
    }
    return place;
  }
}
