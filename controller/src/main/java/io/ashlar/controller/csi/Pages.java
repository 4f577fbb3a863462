package io.ashlar.controller.csi;

import io.ashlar.controller.internal.request.Page;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * @deprecated use {@link Page}
 */
@Deprecated
public record Pages<T>(List<T> entries, String nextToken) {
  public static Pages<Versioned<VolumeRecord>> ofVolumes(
      List<Versioned<VolumeRecord>> all,
      int entriesMax,
      String token,
      Predicate<VolumeRecord> wantedOnes) {
    return of(Page.ofVolumes(all, entriesMax, token, wantedOnes));
  }

  public static <T> Pages<T> page(
      Stream<T> all,
      Function<T, String> place,
      Predicate<String> isPlace,
      int entriesMax,
      String token) {
    return of(Page.of(all, place, isPlace, entriesMax, token));
  }

  private static <T> Pages<T> of(Page<T> page) {
    return new Pages<>(page.entries(), page.nextToken());
  }
}
