package io.ashlar.protocol.io;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;

/**
 * A front-end request and the count of its unfinished parts. The first failed part determines its
 * status. Loop thread only.
 */
final class ClientRequest {
  final BlockRequest request;
  final long session;
  final long submittedAt;
  private int unfinished;
  private Status status = Status.OK;

  /** Whether a part was acknowledged without being durable. */
  boolean hasVolatilePart;

  ClientRequest(BlockRequest request, long session, long submittedAt) {
    this.request = request;
    this.session = session;
    this.submittedAt = submittedAt;
  }

  boolean isRange() {
    return request.kind() == Kind.TRIM || request.kind() == Kind.ZERO;
  }

  void partsAdded(int count) {
    unfinished += count;
  }

  /** True if this was the last part. */
  boolean partDone(Status partStatus) {
    check(unfinished > 0, "request completed twice");
    if (status == Status.OK) {
      status = partStatus;
    }
    unfinished--;
    return unfinished == 0;
  }

  Status status() {
    return status;
  }
}
