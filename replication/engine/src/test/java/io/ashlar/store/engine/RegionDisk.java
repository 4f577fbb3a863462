package io.ashlar.store.engine;

import static io.ashlar.model.Invariants.check;

import io.ashlar.env.Disk;
import io.ashlar.env.UnwrittenSpace;
import io.ashlar.store.format.Format;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Lays the first bytes of each region of 16 TiB side by side on a small disk. */
record RegionDisk(Disk disk, long regionBytes) implements Disk {
  private static final long REGION = 16L << 40;

  long below(long offset) {
    check(offset % REGION < Format.DATA_OFFSET + regionBytes, "Offset %s is in no segment", offset);
    return offset / REGION * regionBytes + offset % REGION;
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
  public void read(long offset, ByteBuffer into, Callback done) {
    disk.read(below(offset), into, done);
  }

  @Override
  public void write(long offset, ByteBuffer from, Callback done) {
    disk.write(below(offset), from, done);
  }

  @Override
  public void sync(Callback done) {
    disk.sync(done);
  }

  @Override
  public void readNow(long offset, ByteBuffer into) throws IOException {
    disk.readNow(below(offset), into);
  }

  @Override
  public void writeNow(long offset, ByteBuffer from) throws IOException {
    disk.writeNow(below(offset), from);
  }

  @Override
  public void syncNow() throws IOException {
    disk.syncNow();
  }

  @Override
  public Optional<UnwrittenSpace> unwrittenSpace() {
    return disk.unwrittenSpace().map(this::inRegions);
  }

  private UnwrittenSpace inRegions(UnwrittenSpace space) {
    return (within, done) -> {
      long shift = within.offsetBytes() - below(within.offsetBytes());
      space.findFirst(
          within.movedBy(-shift), found -> done.accept(found.map(it -> it.movedBy(shift))));
    };
  }

  @Override
  public void discard(long offset, long length) {
    disk.discard(below(offset), length);
  }

  @Override
  public void discard(long offset, long length, Callback done) {
    disk.discard(below(offset), length, done);
  }

  @Override
  public boolean canDiscard() {
    return disk.canDiscard();
  }

  @Override
  public void close() {
    disk.close();
  }
}
