package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.FailureMode;
import io.ashlar.quarantine.Culprit;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * A claim and its pod, driven as the provisioner, attacher and kubelet do: by repeating requests.
 */
final class ModelClaim {
  final String name;
  long sizeBytes;

  /** Copies besides the first. {@link SimClient#AUTO} becomes a number at the creation. */
  int replicas;

  boolean wantsPod;
  boolean deleted;

  /** Zero if its volume does not go to the trash. */
  Duration keepDeleted = Duration.ZERO;

  /** Whether its snapshots are deleted when it goes to the trash, as with a namespace. */
  boolean dropsSnapshots;

  /** Whether it is a member of the cluster's one application that replicates itself. */
  boolean member;

  /** Whether the provisioner passes its name, by which the controller reads its labels. */
  boolean named;

  /** Whether a Job owns its pod, and replaces it only once it is both deleted and failed. */
  boolean job;

  /** The node of the Job's pod while that is deleted, but not failed yet. */
  ModelNode terminatingOn;

  /** Null until it is provisioned. */
  Truth volume;

  ModelNode podNode;

  /** The names of the snapshots that its user has taken and wants to keep. */
  final Set<String> snapshots = new TreeSet<>();

  private final World world;
  private final String failureMode;
  ModelNode publishedOn;
  private boolean changed;
  private boolean restored;

  ModelClaim(World world, String name, long sizeBytes, int replicas, String failureMode) {
    this.world = world;
    this.name = name;
    this.sizeBytes = sizeBytes;
    this.replicas = replicas;
    this.failureMode = failureMode;
  }

  /** Its size or replica count has changed. */
  void changed() {
    changed = true;
  }

  /** The record may have an older size, replica count and attachment. */
  void restored() {
    changed = true;
    restored = true;
  }

  private void detachRestoredAttachment() {
    if (!deleted && world.record(name).filter(VolumeRecord::trashed).isPresent()) {
      world
          .controllers
          .any()
          .client()
          .restore(volume.id); // the store has forgotten the first restore
    }
    world
        .record(name)
        .flatMap(record -> record.membership().attachment())
        .filter(at -> publishedOn == null || !publishedOn.id.equals(at.node()))
        .ifPresent(at -> world.controllers.any().client().unpublish(volume.id, at.node()));
    restored = false;
  }

  void step() {
    try {
      if (volume == null) {
        provision();
      } else {
        stepPod();
        if (deleted && publishedOn == null) {
          delete();
        } else if (changed) {
          change();
        }
      }
    } catch (RefusedException | ClusterStore.StoreException later) {
      world.count("requests_repeated");
    }
  }

  /** Whether fewer nodes are up than the volume needs to accept writes. */
  boolean lacksNodes() {
    return world.nodes.values().stream().filter(node -> node.up).count()
        < new FailureMode(FailureMode.Kind.valueOf(failureMode.toUpperCase(Locale.ROOT)), 0)
            .copiesToWrite(replicas == SimClient.AUTO ? 1 : replicas);
  }

  private void provision() {
    try {
      volume =
          world.truth(
              world
                  .controllers
                  .any()
                  .client()
                  .create(name, sizeBytes, replicas, failureMode, keepDeleted, parameters()));
      volume.growthBytes = (long) (sizeBytes * world.random.nextDouble());
      world.count("claims");
      if (replicas == SimClient.AUTO) {
        replicas = world.record(name).orElseThrow().spec().replicas();
        world.count("auto_copies_" + (replicas + 1));
        Violation.require(
            replicas == 1 || (replicas == 2 && failureMode.equals("soft")),
            "%s gets replicas=%d by default",
            name,
            replicas);
      }
    } catch (RefusedException refused) {
      boolean permanent =
          refused.kind() == RefusedException.Kind.EXHAUSTED
              || refused.kind() == RefusedException.Kind.SIZE;
      if (!permanent || world.record(name).isPresent()) {
        throw refused;
      }
      world.claims.remove(this);
    }
  }

  private Map<String, String> parameters() {
    if (named) {
      return Map.of("csi.storage.k8s.io/pvc/namespace", "sim", "csi.storage.k8s.io/pvc/name", name);
    }
    return member ? Map.of("ashlar.io/member-group", "zk") : Map.of();
  }

  private void change() {
    try {
      world.controllers.any().client().change(volume.id, sizeBytes, replicas);
    } catch (RefusedException refused) {
      if (refused.kind() == RefusedException.Kind.IN_PROGRESS
          || refused.kind() == RefusedException.Kind.UNREACHABLE) {
        throw refused;
      }
    }
    changed = false;
  }

  private void stepPod() {
    if (restored) {
      detachRestoredAttachment();
    }
    if (terminatingOn != null && (terminatingOn != podNode || terminatingOn.up)) {
      podNode = terminatingOn == podNode ? null : podNode; // a live kubelet ends the pod
      terminatingOn = null;
    }
    if (!wantsPod || deleted) {
      podNode = null;
    } else if (podNode == null) {
      List<ModelNode> schedulable =
          world.nodes.values().stream().filter(world.kubernetes::isSchedulable).toList();
      podNode = schedulable.isEmpty() ? null : world.pick(schedulable);
    }
    if (publishedOn != null && publishedOn != podNode) {
      Optional.ofNullable(publishedOn.coordinators.get(volume.id))
          .filter(it -> it.generation.isPresent())
          .ifPresent(it -> world.exclusively(it::close));
      world.controllers.any().client().unpublish(volume.id, publishedOn.id);
      publishedOn = null;
    }
    if (podNode != null
        && podNode.up
        && !isStaged()
        && !podNode.crashes.isQuarantined(Culprit.coordinator(volume.id))) {
      publishedOn = podNode;
      long generation = world.controllers.any().client().publish(volume.id, podNode.id);
      podNode.coordinators.put(
          volume.id, new ModelCoordinator(world, podNode, volume, OptionalLong.of(generation)));
    }
  }

  private boolean isStaged() {
    ModelCoordinator coordinator = podNode.coordinators.get(volume.id);
    return coordinator != null && coordinator.generation.isPresent();
  }

  /** Its user deletes the snapshots too, which would otherwise keep the replicas. */
  private void delete() {
    SimClient client = world.controllers.any().client();
    if (keepDeleted.isZero()) {
      volume.wanted = false;
      client.deleteWithSnapshots(volume.id);
    } else {
      world.trash.deleting(this);
      client.delete(volume.id);
      if (dropsSnapshots) {
        snapshots.clear();
        client.deleteSnapshots(volume.id);
      }
    }
    world.claims.remove(this);
  }
}
