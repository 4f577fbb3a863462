package io.ashlar.node.attach;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.model.Blocks;
import io.ashlar.node.loop.FailureLatch;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The real device of an attachment, in front of a volume that fails one chosen request. */
public final class FailingAttachment {
  private final AttachedDevice attached =
      new AttachedDevice(false, Blocks.BLOCK_BYTES, Optional.empty());
  private final AtomicLong requests = new AtomicLong();
  private volatile long failing = -1;
  private volatile BlockRequest.Status failure = BlockRequest.Status.IO_ERROR;

  public FailingAttachment(BlockDevice volume) {
    attached.serve(
        new BlockDevice() {
          @Override
          public DeviceGeometry geometry() {
            return volume.geometry();
          }

          @Override
          public long openSession() {
            return volume.openSession();
          }

          @Override
          public void endSession(long session) {
            volume.endSession(session);
          }

          @Override
          public void submit(long session, BlockRequest request) {
            boolean counts =
                failure != BlockRequest.Status.NO_SPACE
                    || request.kind() == BlockRequest.Kind.WRITE;
            if (counts && requests.getAndIncrement() == failing) {
              request.fail(failure);
            } else {
              volume.submit(session, request);
            }
          }

          @Override
          public void mapped(long session, long offset, long length, MappedCallback done) {
            volume.mapped(session, offset, length, done);
          }
        });
  }

  public BlockDevice device() {
    return attached;
  }

  public FailureLatch latch() {
    return attached.latch();
  }

  /**
   * @param number counted from now, from 0; for NO_SPACE only writes count
   */
  public void fail(long number, BlockRequest.Status status) {
    failure = status;
    failing = number;
    requests.set(0);
  }

  /** Since the last call of {@link #fail}. */
  public long requests() {
    return requests.get();
  }
}
