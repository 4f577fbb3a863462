package io.ashlar.node.csi;

import io.ashlar.csi.server.StatusOf;
import io.ashlar.keys.KeyException;
import io.ashlar.node.mount.CommandException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Our refusals and failures as gRPC codes. */
public final class StatusMapper implements StatusOf {
  private static final Logger log = LoggerFactory.getLogger(StatusMapper.class);

  @Override
  public Status failure(Throwable cause) {
    return switch (cause) {
      case RefusedException refused -> code(refused.kind()).withDescription(refused.getMessage());
      case KeyException refused -> code(refused.kind()).withDescription(refused.getMessage());
      case IllegalArgumentException bad ->
          Status.INVALID_ARGUMENT.withDescription(bad.getMessage());
      // Of the controller, or of generated code that refuses methods that are not there.
      case StatusRuntimeException status -> status.getStatus();
      case CommandException command when command.timedOut() ->
          Status.UNAVAILABLE.withDescription(command.getMessage());
      case CommandException command when command.busy() ->
          Status.ABORTED.withDescription(command.getMessage());
      case UncheckedIOException wrapped -> failure(wrapped.getCause());
      case IOException failed -> Status.INTERNAL.withDescription(describe(failed));
      default -> {
        log.error("call failed", cause);
        yield Status.INTERNAL.withDescription(cause.toString());
      }
    };
  }

  /** The message of a FileSystemException without a reason is only a path. */
  static String describe(Exception failed) {
    if (failed instanceof UncheckedIOException wrapped) {
      return describe(wrapped.getCause());
    }
    if (failed instanceof FileSystemException bare && bare.getReason() == null) {
      String type = bare.getClass().getSimpleName().replace("Exception", "");
      return bare.getMessage()
          + ": "
          + type.replaceAll("(?<=.)(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }
    return failed.getMessage() == null ? failed.toString() : failed.getMessage();
  }

  /** As the CSI specification wants it of secrets. */
  private static Status code(KeyException.Kind kind) {
    return switch (kind) {
      case WRONG -> Status.UNAUTHENTICATED;
      case DENIED -> Status.PERMISSION_DENIED;
      case UNREACHABLE -> Status.UNAVAILABLE;
    };
  }

  private static Status code(RefusedException.Kind kind) {
    return switch (kind) {
      case INVALID -> Status.INVALID_ARGUMENT;
      case NOT_FOUND -> Status.NOT_FOUND;
      case CONFLICT -> Status.ALREADY_EXISTS;
      case WRONG_STATE, CORRUPT, WRONG_CONTENT -> Status.FAILED_PRECONDITION;
      case SIZE -> Status.OUT_OF_RANGE;
      case IN_PROGRESS -> Status.ABORTED;
      case UNREACHABLE -> Status.UNAVAILABLE;
    };
  }
}
