package io.ashlar.controller.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A command that remedies a finding; status.yaml describes the fields. */
public record Action(Verb verb, List<String> arguments, String warning) {
  /** The cluster simulator's administrator carries out each of these. */
  public enum Verb {
    BACKUP_CREATE,
    BACKUP_DELETE,
    BACKUP_PROMOTE,
    BACKUP_RESTORE,
    BACKUP_VERIFY,
    CLUSTER_CONFIRM_TIME,
    CLUSTER_RECOVER,
    CLUSTER_SET_ID,
    DISK_ADD,
    DISK_DRAIN,
    DISK_REMOVE,
    NODE_ACKNOWLEDGE_DISKS,
    NODE_ADOPT,
    NODE_DELETE,
    NODE_DRAIN,
    NODE_UNCORDON,
    OPERATION_CANCEL,
    SCHEDULE_DELETE,
    SCHEDULE_RETRY,
    TRASH_PURGE,
    VOLUME_ACKNOWLEDGE_LOSS,
    VOLUME_DELETE,
    VOLUME_DETACH,
    VOLUME_ROLLBACK,
    VOLUME_SALVAGE,
    VOLUME_VERIFY;

    /** The CLI's subcommand. */
    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT).replaceFirst("_", " ").replace('_', '-');
    }

    /**
     * @param arguments none may need quoting in a shell
     */
    Action with(Object... arguments) {
      return new Action(this, Stream.of(arguments).map(Object::toString).toList(), "");
    }
  }

  Action warning(String text) {
    return new Action(verb, arguments, text);
  }

  @JsonProperty
  public String command() {
    return ("ashlar " + verb.text() + " " + String.join(" ", arguments)).strip();
  }
}
