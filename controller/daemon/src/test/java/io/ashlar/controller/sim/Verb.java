package io.ashlar.controller.sim;

import io.ashlar.controller.status.operation.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the users of an {@link Application} ask for. Each starts and returns. */
enum Verb {
  REWIND,
  GROUP_REWIND,
  UNSAVED_REWIND,
  ROLLBACK,
  /** Only a pod has the key, so that the rollback is deferred. */
  KEYLESS_ROLLBACK,
  REPLACE_FROM_TRASH,
  REPLACE_FROM_BACKUP,
  CANCEL,
  /** Applies a rewind or a replacement as a resource, or creates that again. */
  DECLARE,
  MIGRATE,
  BACKUP,
  VERIFY,
  RESTORE,
  STANDBY,
  IMPORT,
  DRILL,
  DEMOTE,
  PROMOTE,
  /** The next step for a demoted claim: a standby, and then its promotion. */
  SWITCHOVER,
  SNAPSHOT,
  CLONE,
  RESIZE,
  MOVE,
  DRAIN,
  REBUILD;

  /** Those that stop pods. */
  static final List<Verb> HOLDING =
      List.of(
          REWIND,
          GROUP_REWIND,
          GROUP_REWIND,
          REPLACE_FROM_TRASH,
          REPLACE_FROM_TRASH,
          REPLACE_FROM_BACKUP,
          DECLARE);

  static List<Verb> starting(Operation.Kind kind) {
    return Stream.of(values()).filter(it -> it.starts().equals(Optional.of(kind))).toList();
  }

  Optional<Operation.Kind> starts() {
    return switch (this) {
      case CANCEL, DECLARE, PROMOTE, SWITCHOVER, DRAIN -> Optional.empty();
      case GROUP_REWIND, UNSAVED_REWIND -> Optional.of(Operation.Kind.REWIND);
      case REPLACE_FROM_TRASH, REPLACE_FROM_BACKUP -> Optional.of(Operation.Kind.REPLACE);
      case KEYLESS_ROLLBACK -> Optional.of(Operation.Kind.ROLLBACK);
      case STANDBY -> Optional.of(Operation.Kind.RESTORE);
      default -> Optional.of(Operation.Kind.valueOf(name()));
    };
  }
}
