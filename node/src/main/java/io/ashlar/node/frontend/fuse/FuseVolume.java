package io.ashlar.node.frontend.fuse;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.holder.DescriptorKeeper.HeldKey;
import io.ashlar.sys.FuseChannel;
import java.nio.file.Path;
import java.util.List;

/** A volume's device while this process serves it. Changed under its {@link FuseFrontend} only. */
public final class FuseVolume implements ExposedDevice {
  private final HeldKey key;
  private final Path deviceNode;
  private final FuseFile file;
  private final List<FuseChannel> channels;
  private final FuseServer server;
  private LoopDevices.Loop loop;
  private volatile long grownBytes;

  FuseVolume(
      HeldKey key, Path deviceNode, FuseFile file, List<FuseChannel> channels, FuseServer server) {
    this.key = key;
    this.deviceNode = deviceNode;
    this.file = file;
    this.channels = List.copyOf(channels);
    this.server = server;
  }

  public VolumeId volume() {
    return key.volume();
  }

  /** Of the attachment that the device stands for. */
  @Override
  public long generation() {
    return key.generation();
  }

  /** The block device node. */
  @Override
  public Path devicePath() {
    return deviceNode;
  }

  @Override
  public long sizeBytes() {
    return file.sizeBytes();
  }

  /** False once the FUSE connection was aborted: the device returns only errors from then on. */
  @Override
  public boolean isConnected() {
    return server.isConnected();
  }

  /** The size that the kernel's device has for certain, or 0: a growth may have failed halfway. */
  long grownBytes() {
    return grownBytes;
  }

  void grown(long sizeBytes) {
    grownBytes = sizeBytes;
  }

  HeldKey key() {
    return key;
  }

  FuseFile file() {
    return file;
  }

  List<FuseChannel> channels() {
    return channels;
  }

  FuseServer server() {
    return server;
  }

  LoopDevices.Loop loop() {
    return loop;
  }

  void boundTo(LoopDevices.Loop bound) {
    loop = bound;
  }
}
