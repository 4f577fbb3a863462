package io.ashlar.controller.csi;

import io.ashlar.controller.internal.space.SpaceAdmission;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.Operations.Deleting;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.VolumeContentSource;
import io.ashlar.csi.v1.VolumeContentSource.TypeCase;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** CreateVolume: idempotent by name; after a final error nothing is left behind. */
public final class VolumeCreation {
  private static final Logger log = LoggerFactory.getLogger(VolumeCreation.class);

  private final VolumeWork work;
  private final Snapshots snapshots;

  public VolumeCreation(VolumeWork work) {
    this.work = work;
    this.snapshots = new Snapshots(work);
  }

  /** What the call asks for, before the claim's labels. */
  private record Wanted(
      String name,
      List<VolumeUse> uses,
      SortedMap<String, String> parameters,
      CreateVolumeRequest request,
      Optional<VolumeSeed> seed) {}

  /** Answers when the volume is there. */
  public VolumeRecord create(CreateVolumeRequest request) {
    return create(request, Optional.empty());
  }

  /** Likewise, with the settings of {@code template} in place of the defaults. */
  public VolumeRecord create(CreateVolumeRequest request, Optional<VolumeRecord> template) {
    return create(wanted(request, Optional.empty()), template);
  }

  /** Returns an empty volume that cannot be published until it is filled. */
  public VolumeRecord create(CreateVolumeRequest request, VolumeSeed seed) {
    return create(wanted(request, Optional.of(seed)), Optional.empty());
  }

  private VolumeRecord create(Wanted wanted, Optional<VolumeRecord> template) {
    String key = VolumeKeys.ofName(wanted.name);
    CallDeadline deadline = work.deadline();
    while (true) {
      Optional<VolumeRecord> existing = work.cluster().volumes().get(key).map(Versioned::value);
      if (existing.isEmpty()) {
        existing = begin(key, wanted, template);
      }
      if (existing.isPresent() && existing.get().operations().deleting().isEmpty()) {
        requireSame(existing.get(), wanted);
        return await(key, existing.get(), deadline);
      }
      awaitGone(key, wanted.name, deadline);
    }
  }

  private Wanted wanted(CreateVolumeRequest request, Optional<VolumeSeed> seed) {
    Requests.requireName(request.getName());
    List<VolumeUse> uses = Uses.require(request.getVolumeCapabilitiesList());
    if (uses.stream().anyMatch(VolumeUse::multiNode)
        && !work.cluster().volumes().allowsLevel(Share.LEVEL)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "ReadWriteMany and ReadOnlyMany need cluster feature level %d: upgrade all nodes and"
              + " controllers, and remove --max-feature-level",
          Share.LEVEL);
    }
    Requests.requireSmall("secrets", request.getSecretsMap());
    if (request.hasVolumeContentSource()
        && request.getVolumeContentSource().getTypeCase() == TypeCase.TYPE_NOT_SET) {
      throw Requests.invalid("volume_content_source has to name a snapshot or a volume");
    }
    SortedMap<String, String> parameters = Parameters.ofClass(request.getParametersMap());
    parameters.putAll(Parameters.mutable(request.getMutableParamsMap()));
    return new Wanted(request.getName(), uses, parameters, request, seed);
  }

  /** Of another volume a snapshot is taken first, which goes when nobody needs it any more. */
  private Optional<VolumeSource> source(Wanted wanted) {
    VolumeContentSource from = wanted.request.getVolumeContentSource();
    return switch (from.getTypeCase()) {
      case SNAPSHOT -> Optional.of(VolumeSource.find(work, from.getSnapshot().getSnapshotId()));
      case VOLUME -> {
        String id = from.getVolume().getVolumeId();
        Requests.requireVolumeId(id);
        yield Optional.of(VolumeSource.find(work, snapshots.forCopy(id, wanted.name)));
      }
      case TYPE_NOT_SET -> Optional.empty();
    };
  }

  private static long sizeBytes(
      CreateVolumeRequest request, List<VolumeUse> uses, Optional<VolumeSource> source) {
    CapacityRange range = request.getCapacityRange();
    return source
        .map(it -> Sizes.forClone(range, uses, it.info()))
        .orElseGet(() -> Sizes.forNew(range, uses));
  }

  /** A clone has to begin on a node of its source. If its rules allow none, it is moved later. */
  private Placement.Plan place(
      VolumeSpec spec,
      Optional<VolumeSource> source,
      boolean seeded,
      List<Map<String, String>> preferred) {
    SpaceAdmission space = work.cluster().space();
    Set<NodeId> excluded = source.map(this::nodesWithout).orElse(Set.of());
    PlacementRequest request =
        new PlacementRequest(
            spec.copies(),
            spec.sizeBytes(),
            Set.of(),
            excluded,
            preferred,
            PlacementRules.of(spec));
    if (source.isEmpty()) {
      return seeded ? space.planFill(request) : work.cluster().plan(request);
    }
    VolumeRecord from = source.get().volume();
    boolean direct = source.get().info().hidden();
    Placement.Plan plan = space.planClone(request, from, direct);
    return plan.chosen().isEmpty()
        ? space.planClone(
            new PlacementRequest(1, spec.sizeBytes(), Set.of(), excluded, preferred), from, direct)
        : plan;
  }

  /** Places the copies and writes the record; empty if another call was faster. */
  private Optional<VolumeRecord> begin(String key, Wanted wanted, Optional<VolumeRecord> template) {
    NewVolumeSettings settings =
        new NewVolumeSettings(
            work,
            wanted.request,
            wanted.parameters,
            template,
            wanted.seed.map(VolumeSeed::defaults).orElse(Map.of()));
    Optional<VolumeSource> source = source(wanted);
    VolumeSpec spec =
        settings.spec(sizeBytes(wanted.request, wanted.uses, source), wanted.uses, source);
    List<Map<String, String>> preferred = settings.preferred();
    Optional<WrappedKey> dataKey =
        new DataKeys(work)
            .forNew(
                wanted.request.getSecretsMap(),
                source,
                wanted.seed.flatMap(VolumeSeed::key),
                settings.encryption());
    Supplier<Optional<VolumeRecord>> write =
        () -> {
          Placement.Plan plan = place(spec, source, wanted.seed.isPresent(), preferred);
          return record(key, wanted, spec, source, dataKey, plan);
        };
    // A clone's record claims space at once.
    return source.isPresent() ? work.cluster().space().exclusively(_ -> write.get()) : write.get();
  }

  private Optional<VolumeRecord> record(
      String key,
      Wanted wanted,
      VolumeSpec spec,
      Optional<VolumeSource> source,
      Optional<WrappedKey> dataKey,
      Placement.Plan plan) {
    // A volume from a snapshot begins where that is; further copies are made of it then.
    int needed = source.isPresent() ? 1 : spec.failureMode().copiesToWrite(spec.replicas());
    if (plan.chosen().size() < needed) {
      // Of one that is exhausted the provisioner asks again after a minute only.
      boolean soon = plan.chosen().size() + plan.unreachable() >= needed;
      throw new RefusedException(
          soon ? Kind.UNREACHABLE : Kind.EXHAUSTED,
          "volume '%s' with %d replicas and failure mode %s needs %d nodes, %d can take a copy; %s",
          spec.name(),
          spec.replicas(),
          spec.failureMode().text(),
          needed,
          plan.chosen().size(),
          plan.reasons());
    }
    List<Member> members = plan.chosen().stream().map(work.cluster()::newMember).toList();
    VolumeRecord blank =
        VolumeRecord.wanted(
            VolumeKeys.newId(spec.name(), (int) work.cluster().rng().nextLong()),
            wanted.seed.map(it -> spec.withRestore(it.restore())).orElse(spec),
            work.cluster().rng().nextLong(),
            members,
            dataKey);
    VolumeRecord record =
        source
            .map(it -> blank.from(it.content(), it.info()))
            .orElse(blank)
            .withEra(work.cluster().clock().age().era());
    if (members.size() < spec.copies()) {
      log.warn(
          "volume is created degraded volume={} copies={} wanted={} reasons={}",
          record.id(),
          members.size(),
          spec.copies(),
          plan.reasons());
    }
    return work.cluster().volumes().create(key, record).map(Versioned::value);
  }

  private Set<NodeId> nodesWithout(VolumeSource source) {
    Set<NodeId> nodes = new HashSet<>();
    work.cluster().nodes().all().forEach(node -> nodes.add(node.record().id()));
    nodes.removeAll(source.nodes());
    return nodes;
  }

  private static void requireSame(VolumeRecord existing, Wanted wanted) {
    VolumeSpec old = existing.spec();
    CapacityRange range = wanted.request.getCapacityRange();
    if (existing.snapshots().sourceDeleted()
        && existing.snapshots().all().stream().allMatch(VolumeSnapshot::hidden)) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "volume '%s' was deleted, and others that were made from it have yet to take over what"
              + " they need: repeat the call",
          wanted.name);
    }
    if (existing.snapshots().sourceDeleted()) {
      throw new RefusedException(
          Kind.CONFLICT,
          "volume '%s' was deleted, but %d of its snapshots are there still: delete them first, or"
              + " take another name",
          wanted.name,
          existing.snapshots().all().size());
    }
    if (!old.name().equals(wanted.name)) {
      throw differs(wanted.name, "its record's key, that of '" + old.name() + "'");
    }
    boolean tooLarge = range.getLimitBytes() != 0 && old.sizeBytes() > range.getLimitBytes();
    if (old.sizeBytes() < range.getRequiredBytes() || tooLarge) {
      throw differs(wanted.name, "its size, " + old.sizeBytes() + " bytes");
    }
    if (!isFrom(existing.source(), wanted.request.getVolumeContentSource())
        || !old.restore()
            .map(it -> it.source().id())
            .equals(wanted.seed.map(it -> it.restore().source().id()))) {
      throw differs(wanted.name, "what it was made from");
    }
    if (!old.parameters().equals(wanted.parameters)) {
      throw differs(wanted.name, "its parameters, " + old.parameters());
    }
    if (!new HashSet<>(old.uses()).equals(new HashSet<>(wanted.uses))) {
      throw differs(wanted.name, "its capabilities, " + old.uses());
    }
  }

  private static boolean isFrom(Optional<ContentSource> existing, VolumeContentSource wanted) {
    return switch (wanted.getTypeCase()) {
      case SNAPSHOT ->
          existing.filter(it -> !it.direct()).map(VolumeCreation::snapshotId).stream()
              .anyMatch(wanted.getSnapshot().getSnapshotId()::equals);
      case VOLUME ->
          existing.filter(ContentSource::direct).map(it -> it.volume().value()).stream()
              .anyMatch(wanted.getVolume().getVolumeId()::equals);
      case TYPE_NOT_SET -> existing.isEmpty();
    };
  }

  private static String snapshotId(ContentSource source) {
    return SnapshotIds.of(source.volume(), source.snapshot());
  }

  private static RefusedException differs(String name, String what) {
    return new RefusedException(
        Kind.CONFLICT, "volume '%s' exists already and differs in %s", name, what);
  }

  private VolumeRecord await(String key, VolumeRecord wanted, CallDeadline deadline) {
    Optional<VolumeRecord> now =
        work.await(
            key,
            "creation of volume '" + wanted.spec().name() + "'",
            deadline,
            record -> record.filter(same -> isCreating(same, wanted)).isEmpty());
    if (now.isPresent() && now.get().id().equals(wanted.id()) && now.get().visible()) {
      return now.get();
    }
    String reason =
        now.flatMap(record -> record.operations().deleting())
            .map(Deleting::reason)
            .orElse("it was deleted meanwhile");
    awaitGone(key, wanted.spec().name(), deadline);
    throw new RefusedException(
        Kind.EXHAUSTED, "volume '%s' was not created: %s", wanted.spec().name(), reason);
  }

  private static boolean isCreating(VolumeRecord record, VolumeRecord wanted) {
    return record.id().equals(wanted.id())
        && record.operations().creating().isPresent()
        && record.operations().deleting().isEmpty();
  }

  private void awaitGone(String key, String name, CallDeadline deadline) {
    var _ =
        work.await(
            key,
            "deletion of the former volume '" + name + "'",
            deadline,
            record -> record.filter(old -> old.operations().deleting().isPresent()).isEmpty());
  }
}
