package io.ashlar.wire;

import io.ashlar.block.BlockRequest;
import io.ashlar.block.Payload;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Optional;

/** The messages between a node that forwards its device's requests and the volume's coordinator. */
public sealed interface Forwarded extends Message {

  /** The largest read or write. A frame has room for its authentication tag. */
  int DATA_BYTES_MAX = 512 << 10;

  /** Null if it has none. */
  default Payload payload() {
    return null;
  }

  @Override
  default void discard() {
    if (payload() != null) {
      payload().release();
    }
  }

  /**
   * Opens a connection. The node sends no request before the first {@link Serving}.
   *
   * @param generation of the node's attachment
   * @param instance of the coordinator that the record names
   * @param salt random, for the connection's key
   */
  record Open(
      long request,
      long cluster,
      VolumeId volume,
      NodeId from,
      long generation,
      long instance,
      long salt)
      implements Forwarded {
    @Override
    public Optional<NodeId> speaker() {
      return Optional.of(from);
    }
  }

  /** Accepts a connection, responds to a {@link Ping}, or announces a new size. */
  record Serving(long request, long sizeBytes, long salt) implements Forwarded {}

  /** Asks for a sign of life. */
  record Ping(long request) implements Forwarded {}

  /** Ends a connection. The node has to read the record before it connects again. */
  record Ended(long request, String reason) implements Forwarded {}

  /** A block request. Ids ascend on a connection. */
  record Request(
      long request,
      BlockRequest.Kind kind,
      boolean fua,
      long offsetBytes,
      long lengthBytes,
      Payload payload)
      implements Forwarded {
    public Request withPayload(Payload next) {
      return new Request(request, kind, fua, offsetBytes, lengthBytes, next);
    }
  }

  /** The outcome of a request, with the data of a read. */
  record Response(long request, BlockRequest.Status status, Payload payload) implements Forwarded {
    public Response withPayload(Payload next) {
      return new Response(request, status, next);
    }
  }
}
