package io.ashlar.controller.sim;

/**
 * A claim's size and file system, with the application that fills it, the resizer and the kubelet.
 */
final class ModelFileSystem {
  /** From 80% to full in 100 rounds. */
  private static final double WRITTEN_SHARE = 0.002;

  final ModelClaim claim;
  final int threshold;
  final long maxBytes;
  final boolean expandable;
  long requestedBytes;
  long capacityBytes;
  long usedBytes;
  long unwrittenBytes;
  long version;
  boolean kubeletFails;
  boolean wasFull;

  /** The message of the last AutoExpandBlocked event since the last expansion. */
  String blocked = "";

  private final World world;

  ModelFileSystem(World world, ModelClaim claim, int threshold, long maxBytes, boolean expandable) {
    this.world = world;
    this.claim = claim;
    this.threshold = threshold;
    this.maxBytes = maxBytes;
    this.expandable = expandable;
    requestedBytes = claim.sizeBytes;
    capacityBytes = claim.sizeBytes;
    usedBytes = claim.sizeBytes / 100 * (threshold - 5);
  }

  double percent() {
    return 100.0 * usedBytes / capacityBytes;
  }

  boolean isMountedOn(ModelNode node) {
    ModelCoordinator coordinator = node == null ? null : node.coordinators.get(claim.volume.id);
    return coordinator != null && coordinator.generation.isPresent();
  }

  void request(long bytes) {
    requestedBytes = bytes;
    version++;
    blocked = "";
    claim.sizeBytes = bytes;
    claim.changed();
    world.activity++;
  }

  void step() {
    long bytes = Math.min(unwrittenBytes, (long) (WRITTEN_SHARE * capacityBytes));
    if (bytes > 0 && isMountedOn(claim.podNode)) {
      boolean fits = usedBytes + bytes <= capacityBytes;
      wasFull |= !fits;
      unwrittenBytes = fits ? unwrittenBytes - bytes : 0;
      usedBytes += fits ? bytes : 0;
      world.activity++;
    }
    if (mayGrow()) {
      world.activity++;
      if (world.random.nextInt(8) == 0) {
        grow();
      }
    }
  }

  private boolean mayGrow() {
    return requestedBytes > capacityBytes
        && !kubeletFails
        && !world.store.down
        && isMountedOn(claim.podNode)
        && world
            .record(claim.name)
            .filter(it -> it.spec().sizeBytes() >= requestedBytes)
            .isPresent();
  }

  /** The kubelet's part, which may also happen in the middle of a controller's step. */
  void grow() {
    if (mayGrow()) {
      capacityBytes = requestedBytes;
      version++;
    }
  }

  @Override
  public String toString() {
    return "%s used=%d capacity=%d requested=%d threshold=%d max=%d blocked='%s'"
        .formatted(
            claim.name, usedBytes, capacityBytes, requestedBytes, threshold, maxBytes, blocked);
  }
}
