package io.ashlar.controller.sim;

import io.ashlar.controller.internal.operation.Operation;
import java.util.List;
import java.util.Optional;

/** What the users of an {@link Application} ask for. Each starts and returns. */
enum Verb {
  REWIND,
  GROUP_REWIND,
  UNSAVED_REWIND,
  ROLLBACK,
  REPLACE_FROM_TRASH,
  REPLACE_FROM_BACKUP,
  CANCEL,
  MIGRATE,
  BACKUP,
  VERIFY,
  RESTORE,
  STANDBY,
  IMPORT,
  DRILL,
  DEMOTE,
  SNAPSHOT,
  CLONE,
  RESIZE,
  MOVE,
  REBUILD;

  /** Those that stop pods. */
  static final List<Verb> HOLDING =
      List.of(
          REWIND,
          GROUP_REWIND,
          GROUP_REWIND,
          REPLACE_FROM_TRASH,
          REPLACE_FROM_TRASH,
          REPLACE_FROM_BACKUP);

  Optional<Operation.Kind> starts() {
    return switch (this) {
      case CANCEL -> Optional.empty();
      case GROUP_REWIND, UNSAVED_REWIND -> Optional.of(Operation.Kind.REWIND);
      case REPLACE_FROM_TRASH, REPLACE_FROM_BACKUP -> Optional.of(Operation.Kind.REPLACE);
      case STANDBY -> Optional.of(Operation.Kind.RESTORE);
      default -> Optional.of(Operation.Kind.valueOf(name()));
    };
  }
}
