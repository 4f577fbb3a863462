package io.ashlar.controller.directory;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.NodeId;
import io.grpc.StatusRuntimeException;

/**
 * What a node's gRPC code means to the controller: the client's counterpart of the status mapper.
 */
final class AgentStatus {
  private AgentStatus() {}

  static AgentException failure(NodeId node, String what, StatusRuntimeException failed) {
    AgentException.Kind kind =
        switch (failed.getStatus().getCode()) {
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> AgentException.Kind.UNREACHABLE;
          case INVALID_ARGUMENT,
              RESOURCE_EXHAUSTED,
              OUT_OF_RANGE,
              ALREADY_EXISTS,
              PERMISSION_DENIED,
              UNAUTHENTICATED,
              UNIMPLEMENTED ->
              AgentException.Kind.REFUSED;
          case ABORTED -> AgentException.Kind.OVER;
          case OK, UNKNOWN, NOT_FOUND, FAILED_PRECONDITION, INTERNAL, DATA_LOSS ->
              AgentException.Kind.FAILED;
        };
    String why =
        failed.getStatus().getDescription() == null
            ? failed.getStatus().getCode().name()
            : failed.getStatus().getDescription();
    return new AgentException(kind, node, what, why, failed);
  }

  /** A node reports a target's failure with other codes, but a target that hangs times out too. */
  static boolean isNodeFailure(StatusRuntimeException failed, boolean nodeIsReachable) {
    return switch (failed.getStatus().getCode()) {
      case UNAVAILABLE, CANCELLED -> true;
      case DEADLINE_EXCEEDED -> !nodeIsReachable;
      default -> false;
    };
  }

  /** For a disk operation, whose refusal goes to the operator. */
  static RefusedException diskRefusal(NodeId node, StatusRuntimeException failed) {
    String reason = failed.getStatus().getDescription();
    RefusedException.Kind kind =
        switch (failed.getStatus().getCode()) {
          case INVALID_ARGUMENT -> RefusedException.Kind.INVALID;
          case NOT_FOUND -> RefusedException.Kind.NOT_FOUND;
          case ABORTED, DEADLINE_EXCEEDED -> RefusedException.Kind.IN_PROGRESS;
          case UNAVAILABLE, CANCELLED -> RefusedException.Kind.UNREACHABLE;
          case UNIMPLEMENTED -> {
            reason = "it runs with --plain-text; run 'ashlar disk' on the node";
            yield RefusedException.Kind.WRONG_STATE;
          }
          default -> RefusedException.Kind.WRONG_STATE;
        };
    return new RefusedException(kind, "node %s: %s", node, reason);
  }
}
