package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The cluster feature level, and the controllers' votes for a higher one. */
public record FeatureRecord(@StoredAs("level") int level, @StoredAs("votes") List<Vote> votes) {

  /**
   * The highest level that a controller accepts.
   *
   * @param revision of the controller's presence record; the vote expires with it, so a controller
   *     that is rolled back under the same name inherits no vote
   */
  public record Vote(
      @StoredAs(value = "controller", identity = true) String controller,
      @StoredAs("revision") long revision,
      @StoredAs("level") int level) {}

  public FeatureRecord {
    votes = List.copyOf(votes);
  }

  /** What a controller accepts; the current level if it has no valid vote. */
  public int acceptedBy(String controller, long revision) {
    return votes.stream()
        .filter(vote -> vote.controller().equals(controller) && vote.revision() == revision)
        .mapToInt(Vote::level)
        .findFirst()
        .orElse(level);
  }

  /** With this vote, and without those of controllers that are no longer present. */
  public FeatureRecord with(Vote vote, Set<String> present) {
    Stream<Vote> others =
        votes.stream()
            .filter(other ->
                present.contains(other.controller())
                    && !other.controller().equals(vote.controller()));
    return new FeatureRecord(
        level,
        Stream.concat(others, Stream.of(vote))
            .sorted(Comparator.comparing(Vote::controller))
            .toList());
  }
}
