package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.Decisions;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.ReadLease;
import io.ashlar.backup.Repository;
import io.ashlar.backup.RepositoryKeys;
import io.ashlar.backup.history.HistoryNotes;
import io.ashlar.control.v1.BackupAgentGrpc;
import io.ashlar.control.v1.DecideReply;
import io.ashlar.control.v1.DecideRequest;
import io.ashlar.control.v1.ImageChunk;
import io.ashlar.control.v1.JobRef;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.ListManifestsRequest;
import io.ashlar.control.v1.ManifestRef;
import io.ashlar.control.v1.ManifestText;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.control.v1.ReadFilesRequest;
import io.ashlar.control.v1.ReadImageReply;
import io.ashlar.control.v1.ReadImageRequest;
import io.ashlar.control.v1.ReadManifestRequest;
import io.ashlar.control.v1.RenewCredentialsRequest;
import io.ashlar.control.v1.SyncKeysReply;
import io.ashlar.control.v1.SyncKeysRequest;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.keys.WrappedKey;
import io.ashlar.progress.Dependencies;
import io.ashlar.progress.DependencyProblem;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC face of the data mover. */
public final class BackupAgentService extends BackupAgentGrpc.BackupAgentImplBase
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAgentService.class);

  private final DataMover mover;
  private final Dependencies dependencies;
  private final Jobs jobs;
  private final FileSessions files;

  public BackupAgentService(DataMover mover, Dependencies dependencies) {
    this.dependencies = dependencies;
    this.jobs = new Jobs(this::isStalled);
    this.mover = mover;
    this.files = new FileSessions(mover, dependencies);
  }

  @Override
  public void startJob(JobSpec spec, StreamObserver<JobStatus> observer) {
    respond(
        observer,
        () -> {
          Meter meter = new Meter(spec.getTarget().getBytesPerSecond());
          JobCredentials credentials = mover.credentialsOf(spec);
          jobs.startUnlessKnown(
              spec,
              new Job(
                  spec.getId(),
                  meter,
                  credentials,
                  () -> mover.run(spec, meter, credentials, dependencies)));
          observer.onNext(jobs.poll(spec.getId()));
        });
  }

  @Override
  public void getJob(JobRef job, StreamObserver<JobStatus> observer) {
    respond(observer, () -> observer.onNext(jobs.poll(job.getId())));
  }

  @Override
  public void renewCredentials(
      RenewCredentialsRequest request, StreamObserver<JobStatus> observer) {
    jobs.renew(request.getJob(), request.getTarget());
    respond(observer, () -> observer.onNext(jobs.poll(request.getJob())));
  }

  @Override
  public void cancelJob(JobRef job, StreamObserver<JobStatus> observer) {
    jobs.cancel(job.getId());
    getJob(job, observer);
  }

  @Override
  public void listManifests(ListManifestsRequest request, StreamObserver<ManifestRef> observer) {
    withStore(
        request.getTarget(),
        observer,
        store -> {
          Repository repository =
              request.getCreate() && request.getTarget().getRepositoryKey().isEmpty()
                  ? Repository.openOrCreate(store)
                  : TargetStores.repository(store, request.getTarget());
          boolean markerLost = !request.getTarget().getReadOnly() && repository.restoreMarker();
          boolean notesStored = addNotes(store, request.getAddNotesList());
          Map<String, List<String>> notes = HistoryNotes.list(store);
          Set<String> open = ReadLease.holders(store, Instant.now());
          repository.list((volume, backup) ->
              observer.onNext(
                  ManifestRef.newBuilder()
                      .setVolumeId(volume)
                      .setBackupId(backup)
                      .setOpen(open.contains(backup))
                      .setNotesRefused(!notesStored)
                      .setMarkerLost(markerLost)
                      .addAllNotes(Objects.requireNonNullElse(notes.remove(volume), List.of()))
                      .build()));
        });
  }

  /** A target that refuses writes must still be listed. The controller offers the notes again. */
  private static boolean addNotes(ObjectStore store, List<String> notes) {
    try {
      notes.forEach(it -> HistoryNotes.add(store, it));
      return true;
    } catch (BackupException | IllegalArgumentException failed) {
      LOG.warn("event=history_not_recorded reason=\"{}\"", failed.getMessage());
      return false;
    }
  }

  @Override
  public void readManifest(ReadManifestRequest request, StreamObserver<ManifestText> observer) {
    withStore(
        request.getTarget(),
        observer,
        store ->
            observer.onNext(
                read(TargetStores.repository(store, request.getTarget()), request.getManifest())));
  }

  private static ManifestText read(Repository repository, ManifestRef ref) {
    try {
      Optional<Manifest> found = repository.find(ref.getVolumeId(), ref.getBackupId());
      return ManifestText.newBuilder()
          .setJson(found.map(Manifest::toJson).orElse(""))
          .setLost(found.isEmpty() && !repository.isDeleted(ref.getVolumeId(), ref.getBackupId()))
          .build();
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.DAMAGED) {
        throw failed;
      }
      return ManifestText.newBuilder().setDamage(failed.getMessage()).build();
    }
  }

  @Override
  public void decide(DecideRequest request, StreamObserver<DecideReply> observer) {
    withStore(
        request.getTarget(),
        observer,
        store -> {
          // An unmounted directory would accept any proposal.
          var _ = TargetStores.repository(store, request.getTarget());
          Optional<String> decision =
              new Decisions(store).decide(request.getSubject(), request.getProposal());
          observer.onNext(DecideReply.newBuilder().setDecision(decision.orElse("")).build());
        });
  }

  @Override
  public void writeImage(ImageChunk chunk, StreamObserver<JobStatus> observer) {
    respond(
        observer,
        () -> {
          mover.writeImage(chunk);
          observer.onNext(jobs.poll(chunk.getJob()));
        });
  }

  @Override
  public void readImage(ReadImageRequest request, StreamObserver<ReadImageReply> observer) {
    respond(
        observer,
        () ->
            observer.onNext(
                mover
                    .snapshot(request.getVolumeId(), request.getSnapshot(), request.getVersion())
                    .readImage(request.getFromBlock())));
  }

  @Override
  public void syncKeys(SyncKeysRequest request, StreamObserver<SyncKeysReply> observer) {
    withStore(request.getTarget(), observer, store -> observer.onNext(keys(store, request)));
  }

  private static SyncKeysReply keys(ObjectStore store, SyncKeysRequest request) {
    Optional<RepositoryKeys.Copy> add =
        Optional.of(request.getAdd())
            .filter(_ -> request.hasAdd())
            .map(it ->
                new RepositoryKeys.Copy(it.getId(), new WrappedKey(it.getText(), it.getCheck())));
    if (request.getCreate()) {
      add.ifPresent(it -> Repository.createEncrypted(store, it.id(), it.wrapped()));
    }
    Optional<String> found = Repository.keyId(store);
    if (found.isEmpty()) {
      return SyncKeysReply.getDefaultInstance();
    }
    String id = found.filter(it -> !it.isEmpty()).orElseThrow(RepositoryKeys::notEncrypted);
    RepositoryKeys keys = new RepositoryKeys(store);
    add.filter(it -> !request.getCreate() && it.id().equals(id)).ifPresent(keys::add);
    SyncKeysReply.Builder reply = SyncKeysReply.newBuilder().setId(id);
    keys.copiesOf(id)
        .forEach(it -> reply.addCopiesBuilder().setId(id).setText(it.text()).setCheck(it.check()));
    return reply.build();
  }

  @Override
  public void readFiles(ReadFilesRequest request, StreamObserver<ReadFilesReply> observer) {
    respond(observer, () -> observer.onNext(files.read(request)));
  }

  private boolean isStalled(String target) {
    return dependencies.isStalled(DependencyProblem.Kind.TARGET, target);
  }

  private void withStore(
      TargetAccess target, StreamObserver<?> observer, Consumer<ObjectStore> action) {
    respond(
        observer,
        () -> {
          if (isStalled(
              ObservedTarget.nameOf(target))) { // or each request would hold another thread
            throw BackupException.retryable(
                "the target does not respond: check its server or mount, and the node's network");
          }
          try (ObjectStore store = new ObservedTarget(target, dependencies, () -> {})) {
            action.accept(store);
          }
        });
  }

  private static void respond(StreamObserver<?> observer, Runnable call) {
    try {
      call.run();
      observer.onCompleted();
    } catch (RuntimeException failed) {
      Status status =
          switch (failed) {
            case BackupException _ ->
                Status.FAILED_PRECONDITION.withDescription(failed.getMessage());
            case IllegalArgumentException _ ->
                Status.INVALID_ARGUMENT.withDescription(failed.getMessage());
            default -> Status.INTERNAL.withDescription(failed.toString());
          };
      observer.onError(status.asException());
    }
  }

  @Override
  public void close() {
    jobs.close();
    files.close();
  }
}
