package io.ashlar.sim;

import io.ashlar.env.Disk;
import io.ashlar.env.UnwrittenSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;

/** A disk as one process sees it: its completions go to the loop or strand of its store. */
final class ProcessDisk implements Disk {
  private final Disk disk;
  private final Executor loop;

  ProcessDisk(Disk disk, Executor loop) {
    this.disk = disk;
    this.loop = loop;
  }

  private Callback guarded(Callback done) {
    return errno -> loop.execute(() -> done.done(errno));
  }

  @Override
  public long sizeBytes() {
    return disk.sizeBytes();
  }

  @Override
  public int alignment() {
    return disk.alignment();
  }

  @Override
  public void read(long offsetBytes, ByteBuffer into, Callback done) {
    disk.read(offsetBytes, into, guarded(done));
  }

  @Override
  public void write(long offsetBytes, ByteBuffer from, Callback done) {
    disk.write(offsetBytes, from, guarded(done));
  }

  @Override
  public void writeSynced(long offsetBytes, ByteBuffer from, Callback done) {
    disk.writeSynced(offsetBytes, from, guarded(done));
  }

  @Override
  public boolean writesInPlace(ByteBuffer buffer) {
    return disk.writesInPlace(buffer);
  }

  @Override
  public void writeVectored(long offsetBytes, ByteBuffer[] parts, Callback done) {
    disk.writeVectored(offsetBytes, parts, guarded(done));
  }

  @Override
  public void sync(Callback done) {
    disk.sync(guarded(done));
  }

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    disk.readNow(offsetBytes, into);
  }

  @Override
  public void writeNow(long offsetBytes, ByteBuffer from) throws IOException {
    disk.writeNow(offsetBytes, from);
  }

  @Override
  public void syncNow() throws IOException {
    disk.syncNow();
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {
    disk.discard(offsetBytes, lengthBytes);
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes, Callback done) {
    disk.discard(offsetBytes, lengthBytes, guarded(done));
  }

  @Override
  public boolean canDiscard() {
    return disk.canDiscard();
  }

  @Override
  public Optional<UnwrittenSpace> unwrittenSpace() {
    return disk.unwrittenSpace()
        .map(it ->
            (within, done) ->
                it.findFirst(within, found -> loop.execute(() -> done.accept(found))));
  }

  @Override
  public void close() {
    disk.close();
  }
}
