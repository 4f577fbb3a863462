package io.ashlar.node.adoption;

import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.node.pool.AttachedClaim;
import io.ashlar.node.pool.DiskRefusal;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Takes over the pool claim of the former machine with this node's name, before any pool is opened.
 * A node that started without it would report its replicas as lost. Blocking.
 */
public final class InheritedPool {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Then the daemon ends, so that it asks the controllers again. */
  private static final int POLLS_MAX = 600;

  /** A device that is slow to respond looks like one without a label. */
  private static final int UNLABELLED_POLLS_MAX = 30;

  private InheritedPool() {}

  /** Changes nothing if the claim has a different disk by now. */
  public static void await(Handover handover, Path claims, AdoptRequest request)
      throws IOException, InterruptedException {
    Handover.Wanted wanted = PoolAdopter.wanted(request);
    LoggerFactory.getLogger(InheritedPool.class).info("event=awaiting_pool_claim");
    int unlabelled = 0;
    for (int polls = 0; polls < POLLS_MAX; polls++) {
      Optional<Path> device = AttachedClaim.find(claims).map(AttachedClaim::device);
      if (device.isPresent()) {
        DiskIdentity label =
            handover.settings().labelled(List.of(device.get()), Set.of()).get(device.get());
        if (label != null && wanted.lsns().containsKey(label.diskId())) {
          take(handover, wanted, device.get());
        }
        if (label != null || ++unlabelled > UNLABELLED_POLLS_MAX) {
          return;
        }
      }
      Thread.sleep(POLL);
    }
    throw new IOException(
        "this node's pool claim has not been attached: see the events of its holder pod");
  }

  private static void take(Handover handover, Handover.Wanted wanted, Path device)
      throws IOException {
    try (Handover.Locked locked = handover.lock(wanted, List.of(device))) {
      handover.commit(wanted, locked);
    } catch (DiskRefusal refused) {
      throw new IOException("cannot use this node's pool claim: " + refused.getMessage(), refused);
    }
  }
}
