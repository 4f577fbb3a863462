package io.ashlar.node.adoption;

import io.ashlar.control.v1.ClaimReport;
import io.ashlar.node.pool.AttachedClaim;
import io.ashlar.node.pool.DiskChanges;
import io.ashlar.node.pool.DiskClasses;
import io.ashlar.node.pool.DiskRefusal;
import io.ashlar.node.pool.DiskRouter;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the device of the node's pool claim a disk if it is blank. Another node's disk is left for
 * an adoption. Only the random fill of a claim that the controller knows to be new is erased.
 * Blocking; one thread at a time.
 */
final class ClaimWatcher {
  private final Handover handover;
  private final DiskClasses classes;

  /** The claim whose disk is in a pool, so that its label need not be read again. */
  private Optional<AttachedClaim> used = Optional.empty();

  private long usedDisk;

  ClaimWatcher(Handover handover, DiskClasses classes) {
    this.handover = handover;
    this.classes = classes;
  }

  /**
   * @param newClaim the claim that the controller has found to be new, or an empty text
   */
  ClaimReport step(Optional<AttachedClaim> attached, String newClaim)
      throws IOException, InterruptedException {
    if (attached.isEmpty()) {
      used = attached;
      return ClaimReport.getDefaultInstance();
    }
    AttachedClaim claim = attached.get();
    ClaimReport.Builder report = ClaimReport.newBuilder().setName(claim.name());
    if (!used.equals(attached) || !isInPool(usedDisk)) {
      used = Optional.empty();
      Optional<DiskIdentity> label = labelOf(claim.device());
      if (label.isEmpty()) {
        report.setProblem(format(claim.device(), claim.name().equals(newClaim)));
        label = labelOf(claim.device());
      }
      usedDisk = label.map(DiskIdentity::diskId).orElse(0L);
      if (label.isPresent() && !isInPool(usedDisk)) {
        report.setProblem(describe(claim.device(), label.get()));
      } else if (label.isPresent()) {
        used = attached;
      }
    }
    if (used.isPresent()) {
      claim.markUsed();
    }
    return report.setDisk(usedDisk).build();
  }

  private Optional<DiskIdentity> labelOf(Path device) throws IOException {
    return Optional.ofNullable(handover.settings().labelled(List.of(device), Set.of()).get(device));
  }

  private boolean isInPool(long disk) throws InterruptedException {
    for (DiskChanges pool : classes.pools().values()) {
      if (pool.includes(disk)) {
        return true;
      }
    }
    return false;
  }

  /** Returns why it was refused, or an empty text. */
  private String format(Path device, boolean isNew) throws IOException, InterruptedException {
    boolean erase = isNew && RandomFill.covers(device);
    try {
      var _ = new DiskRouter(classes).add(device, /* fileBytes= */ 0, erase, Optional.empty());
      return "";
    } catch (DiskRefusal refused) {
      return refused.getMessage();
    }
  }

  private String describe(Path device, DiskIdentity label) {
    if (!label.cluster().equals(handover.cluster())) {
      return device + " is a disk of another cluster";
    }
    return label.node().equals(handover.self())
        ? "%s is this node's disk, but in no pool; 'ashlar disk add --node %s %s' takes it back"
            .formatted(device, handover.self(), device)
        : "%s is a disk of node %s, and waits for its adoption".formatted(device, label.node());
  }
}
