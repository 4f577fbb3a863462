package io.ashlar.controller.metadata;

import java.util.List;
import java.util.Optional;

/**
 * One reader's position in the changes of a record cache. Unlike a watch, it has this controller's
 * own writes as soon as they return. Not thread-safe.
 */
@FunctionalInterface
public interface ChangeFeed<T> {
  /**
   * @param before empty if the record is new
   * @param after empty if it was deleted
   */
  record Change<T>(Optional<T> before, Optional<T> after) {}

  /**
   * The changes since the last call, oldest first. Empty if they are not known, so that the caller
   * has to read all records: at the first call, after a reload, and if it has fallen behind.
   */
  Optional<List<Change<T>>> poll();
}
