package io.ashlar.store.schedule;

import io.ashlar.env.Disk;
import io.ashlar.env.UnwrittenSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The base of disk decorators. */
public abstract class ForwardingDisk implements Disk {
  private final Disk disk;

  protected ForwardingDisk(Disk disk) {
    this.disk = disk;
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
  public void read(long offsetBytes, ByteBuffer into, Disk.Callback done) {
    disk.read(offsetBytes, into, done);
  }

  @Override
  public void write(long offsetBytes, ByteBuffer from, Disk.Callback done) {
    disk.write(offsetBytes, from, done);
  }

  @Override
  public void writeSynced(long offsetBytes, ByteBuffer from, Disk.Callback done) {
    disk.writeSynced(offsetBytes, from, done);
  }

  @Override
  public boolean writesInPlace(ByteBuffer buffer) {
    return disk.writesInPlace(buffer);
  }

  @Override
  public void writeVectored(long offsetBytes, ByteBuffer[] parts, Disk.Callback done) {
    disk.writeVectored(offsetBytes, parts, done);
  }

  @Override
  public void sync(Disk.Callback done) {
    disk.sync(done);
  }

  @Override
  public void expectSync() {
    disk.expectSync();
  }

  @Override
  public long threadTransfers() {
    return disk.threadTransfers();
  }

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    disk.readNow(offsetBytes, into);
  }

  @Override
  public Disk.Reading beginNow(long[] offsetsBytes, ByteBuffer[] into) {
    return disk.beginNow(offsetsBytes, into);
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
  public void discard(long offsetBytes, long lengthBytes, Disk.Callback done) {
    disk.discard(offsetBytes, lengthBytes, done);
  }

  @Override
  public boolean canDiscard() {
    return disk.canDiscard();
  }

  @Override
  public Optional<UnwrittenSpace> unwrittenSpace() {
    return disk.unwrittenSpace();
  }

  @Override
  public void close() {
    disk.close();
  }
}
