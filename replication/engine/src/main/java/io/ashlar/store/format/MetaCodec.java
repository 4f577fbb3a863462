package io.ashlar.store.format;

import io.ashlar.model.CloneLink;
import io.ashlar.model.CloneSource;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Spread;
import io.ashlar.model.Version;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes replica metadata for META entries. Little-endian; a text is a two-byte length and UTF-8;
 * an optional part has a presence byte. Stateless.
 *
 * <pre>
 * volume text | replica 8 | incarnation 8 | sizeBytes 8 | watermark 8 | durableVersion 8
 * | flags 1 (1 unclean, 2 closed, 4 cloned, 8 resync marks, 16 linked, 32 flattening, 64 flushed) | runningOn text
 * | promise: epoch 4 | view: epoch 4, lineage 8, generation 8, count 2, replica ids 8 each
 * | holder optional: node text, stateDirId 8, instance 8
 * | incomplete optional: attempt 8, base 8, and with marks: count 1, end 8 and version 8 each | spread: sequence 8, shardShift 1, disks 1, disk ids 8 each, shards 2, each 1 (see Spread)
 * | source, if cloned: volume text, snapshot's number 4, version 8
 * | flushedVersion 8, if flagged
 * </pre>
 */
public final class MetaCodec {
  private static final int UNCLEAN = 1;
  private static final int CLOSED = 2;
  private static final int CLONED = 4;
  private static final int MARKS = 8;
  private static final int LINKED = 16;
  private static final int FLATTENING = 32;
  private static final int FLUSHED = 64;

  private MetaCodec() {}

  /** Encodes into a fresh page-sized buffer; its limit is the length. */
  public static ByteBuffer encode(ReplicaMeta meta) {
    ByteBuffer out = ByteBuffer.allocate(Format.PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    putText(out, meta.volume().value());
    out.putLong(meta.replica()).putLong(meta.incarnation()).putLong(meta.sizeBytes());
    out.putLong(meta.watermark()).putLong(meta.durableVersion());
    out.put(flags(meta));
    putText(out, meta.runningOn());
    putPromise(out, meta.promise());
    out.put((byte) (meta.incomplete().isPresent() ? 1 : 0));
    meta.incomplete().ifPresent(part -> putIncomplete(out, part));
    putSpread(out, meta.spread());
    meta.source().ifPresent(source -> putSource(out, source));
    if (meta.flushedVersion() != Version.NONE) {
      out.putLong(meta.flushedVersion());
    }
    return out.flip();
  }

  private static byte flags(ReplicaMeta meta) {
    int flags = meta.unclean() ? UNCLEAN : 0;
    flags |= meta.closed() ? CLOSED : 0;
    flags |= meta.flushedVersion() != Version.NONE ? FLUSHED : 0;
    flags |= meta.source().map(MetaCodec::sourceFlags).orElse(0);
    flags |=
        meta.incomplete().filter(it -> !it.progress().marks().isEmpty()).isPresent() ? MARKS : 0;
    return (byte) flags;
  }

  private static void putIncomplete(ByteBuffer out, ReplicaMeta.Incomplete incomplete) {
    out.putLong(incomplete.attempt()).putLong(incomplete.base());
    List<ResyncMarks.Mark> marks = incomplete.progress().marks();
    if (!marks.isEmpty()) {
      out.put((byte) marks.size());
      marks.forEach(mark -> out.putLong(mark.end()).putLong(mark.version()));
    }
  }

  private static ResyncMarks marks(ByteBuffer in, int flags) {
    List<ResyncMarks.Mark> marks = new ArrayList<>();
    for (int left = (flags & MARKS) == 0 ? 0 : in.get(); left > 0; left--) {
      marks.add(new ResyncMarks.Mark(in.getLong(), in.getLong()));
    }
    return new ResyncMarks(marks);
  }

  /** Returns null if the bytes are malformed. */
  public static ReplicaMeta decode(ByteBuffer source) {
    try {
      return read(source.duplicate().order(ByteOrder.LITTLE_ENDIAN));
    } catch (BufferUnderflowException | IllegalArgumentException notOne) {
      return null;
    }
  }

  private static ReplicaMeta read(ByteBuffer in) {
    VolumeId volume = new VolumeId(text(in));
    long replica = in.getLong();
    long incarnation = in.getLong();
    long sizeBytes = in.getLong();
    long watermark = in.getLong();
    long durableVersion = in.getLong();
    int flags = in.get();
    String runningOn = text(in);
    ReplicaMeta.Promise promise = promise(in);
    Optional<ReplicaMeta.Incomplete> incomplete =
        in.get() == 0
            ? Optional.empty()
            : Optional.of(new ReplicaMeta.Incomplete(in.getLong(), in.getLong(), marks(in, flags)));
    return new ReplicaMeta(
        volume,
        replica,
        incarnation,
        sizeBytes,
        promise,
        incomplete,
        (flags & UNCLEAN) != 0,
        (flags & CLOSED) != 0,
        runningOn,
        watermark,
        durableVersion,
        spread(in),
        (flags & CLONED) == 0 ? Optional.empty() : Optional.of(source(in, flags)),
        (flags & FLUSHED) == 0 ? Version.NONE : in.getLong());
  }

  private static void putSource(ByteBuffer out, CloneSource source) {
    putText(out, source.volume().value());
    out.putInt(source.snapshot().number()).putLong(source.snapshot().version());
  }

  private static int sourceFlags(CloneSource source) {
    return switch (source.link()) {
      case NONE -> CLONED;
      case KEPT -> CLONED | LINKED;
      case FLATTENING -> CLONED | FLATTENING;
    };
  }

  private static CloneSource source(ByteBuffer in, int flags) {
    CloneLink link =
        (flags & FLATTENING) != 0
            ? CloneLink.FLATTENING
            : (flags & LINKED) != 0 ? CloneLink.KEPT : CloneLink.NONE;
    return new CloneSource(new VolumeId(text(in)), new Snapshot(in.getInt(), in.getLong()), link);
  }

  private static void putSpread(ByteBuffer out, Spread spread) {
    out.putLong(spread.sequence()).put((byte) spread.shardShift());
    out.put((byte) spread.disks().size());
    spread.disks().forEach(out::putLong);
    byte[] shards = spread.shards();
    out.putShort((short) shards.length).put(shards);
  }

  private static Spread spread(ByteBuffer in) {
    long sequence = in.getLong();
    int shardShift = in.get();
    List<Long> disks = new ArrayList<>();
    for (int i = in.get(); i > 0; i--) {
      disks.add(in.getLong());
    }
    byte[] shards = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(shards);
    return new Spread(sequence, shardShift, disks, shards);
  }

  private static void putPromise(ByteBuffer out, ReplicaMeta.Promise promise) {
    View view = promise.view();
    out.putInt(promise.epoch());
    out.putInt(view.epoch()).putLong(view.lineage()).putLong(view.generation());
    out.putShort((short) view.inSync().size());
    view.inSync().forEach(out::putLong);
    out.put((byte) (promise.holder().isPresent() ? 1 : 0));
    promise.holder().ifPresent(holder -> putHolder(out, holder));
  }

  private static void putHolder(ByteBuffer out, CoordinatorRef holder) {
    putText(out, holder.node().value());
    out.putLong(holder.stateDirId()).putLong(holder.instance());
  }

  private static ReplicaMeta.Promise promise(ByteBuffer in) {
    int epoch = in.getInt();
    int viewEpoch = in.getInt();
    long lineage = in.getLong();
    long generation = in.getLong();
    int count = Short.toUnsignedInt(in.getShort());
    List<Long> inSync = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      inSync.add(in.getLong());
    }
    Optional<CoordinatorRef> holder =
        in.get() == 0
            ? Optional.empty()
            : Optional.of(new CoordinatorRef(new NodeId(text(in)), in.getLong(), in.getLong()));
    return new ReplicaMeta.Promise(epoch, new View(viewEpoch, inSync, lineage, generation), holder);
  }

  private static void putText(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.putShort((short) bytes.length).put(bytes);
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
