package io.ashlar.node.share;

import io.ashlar.control.v1.ApplyShareRequest;
import io.ashlar.control.v1.ShareAgentGrpc;
import io.ashlar.control.v1.ShareReport;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;

/** control/v1 ShareAgent. */
public final class ShareAgentService extends ShareAgentGrpc.ShareAgentImplBase {
  private final NodeShares shares;

  public ShareAgentService(NodeShares shares) {
    this.shares = shares;
  }

  @Override
  public void apply(ApplyShareRequest request, StreamObserver<ShareReport> observer) {
    try {
      observer.onNext(shares.apply(request));
      observer.onCompleted();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
