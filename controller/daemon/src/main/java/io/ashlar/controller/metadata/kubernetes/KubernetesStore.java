package io.ashlar.controller.metadata.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUsage;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@link ClusterStore} in custom resources. Reads ask for the most recent version, which the API
 * server reads from a quorum of etcd; a write is answered when etcd has it. Requests are never
 * repeated by the client: the second one would tell "conflict" of a change that the first one made.
 */
public final class KubernetesStore implements ClusterStore {
  /**
   * The API server allows 100 HTTP/2 streams on a connection, and the JDK's client fails requests
   * beyond that. The rest is left to others on the same client, such as the leader's lease.
   */
  private static final int REQUESTS_MAX = 48;

  private static final long QUEUE_TIMEOUT_SECONDS = 5;

  private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);
  private final KubernetesClient client;
  private final Layout layout;
  private final VolumeText volumeText = new VolumeText();

  /**
   * @param client without retries; closed by its owner, after this store
   */
  public KubernetesStore(KubernetesClient client) {
    this.client = client;
    this.layout = new Layout(Map.of(Collection.VOLUMES, volumeText));
  }

  KubernetesStore(KubernetesClient client, Map<Collection, StatusText> texts) {
    this.client = client;
    this.layout = new Layout(texts);
  }

  private MixedOperation<
          GenericKubernetesResource,
          GenericKubernetesResourceList,
          Resource<GenericKubernetesResource>>
      resources(Collection collection) {
    return client.genericKubernetesResources(Resources.of(collection));
  }

  @Override
  public Optional<Entry> get(Collection collection, String key) {
    return asking(
        "reading " + collection + " " + key,
        () -> Optional.ofNullable(resources(collection).withName(key).get()).map(layout::entry));
  }

  @Override
  public Listing list(Collection collection) {
    return asking(
        "listing " + collection,
        () -> {
          List<Entry> entries = new ArrayList<>();
          GenericKubernetesResourceList page;
          String next = null;
          do {
            page =
                resources(collection)
                    .list(
                        new ListOptionsBuilder()
                            .withLimit(Informers.PAGE_SIZE)
                            .withContinue(next)
                            .build());
            page.getItems().forEach(resource -> entries.add(layout.entry(resource)));
            next = page.getMetadata().getContinue();
          } while (next != null && !next.isEmpty());
          entries.sort(Comparator.comparing(Entry::key));
          return new Listing(entries, Layout.revision(page.getMetadata().getResourceVersion()));
        });
  }

  @Override
  public OptionalLong create(Collection collection, String key, String value) {
    GenericKubernetesResource wanted = layout.resource(collection, key, value, 0);
    return changing(
        "creating " + collection + " " + key,
        () -> OptionalLong.of(Layout.revision(resources(collection).resource(wanted).create())));
  }

  @Override
  public OptionalLong compareAndSet(
      Collection collection, String key, long expectedRevision, String value) {
    GenericKubernetesResource wanted = layout.resource(collection, key, value, expectedRevision);
    return changing(
        "changing " + collection + " " + key,
        () ->
            OptionalLong.of(
                Layout.revision(
                    resources(collection).resource(withMetadata(collection, wanted)).update())));
  }

  /**
   * Keeps the metadata of the kinds that users write, by which kubectl and Helm track them. The
   * others lose their managed fields, which would repeat every field's name in each response.
   */
  private GenericKubernetesResource withMetadata(
      Collection collection, GenericKubernetesResource wanted) {
    if (collection == Collection.TARGETS
        || collection == Collection.SCHEDULES
        || collection == Collection.MIRRORS) {
      Optional.ofNullable(resources(collection).withName(wanted.getMetadata().getName()).get())
          .filter(current -> Layout.revision(current) == Layout.revision(wanted))
          .ifPresent(current -> wanted.setMetadata(current.getMetadata()));
    } else {
      // One empty entry clears the list; an empty list would keep it.
      wanted.getMetadata().setManagedFields(List.of(new ManagedFieldsEntry()));
    }
    return wanted;
  }

  @Override
  public boolean delete(Collection collection, String key, long expectedRevision) {
    return changing(
            "deleting " + collection + " " + key,
            () -> {
              boolean found =
                  !resources(collection)
                      .withName(key)
                      .lockResourceVersion(Long.toString(expectedRevision))
                      .delete()
                      .isEmpty();
              return found ? OptionalLong.of(expectedRevision) : OptionalLong.empty();
            })
        .isPresent();
  }

  @Override
  public Subscription watch(Collection collection, long fromRevision, Watcher watcher) {
    return new ResourceWatch(resources(collection), layout, fromRevision, watcher).start();
  }

  @Override
  public Subscription mirror(Collection collection, Mirror mirror) {
    boolean volumes = collection == Collection.VOLUMES;
    return Informers.start(
        client,
        resources(collection),
        (key, resource) -> {
          if (volumes) {
            volumeText.seen(key, resource);
          }
          mirror.put(layout.entry(resource));
        },
        key -> {
          if (volumes) {
            volumeText.forget(key);
          }
          mirror.remove(key);
        });
  }

  /** From now on the status of every volume written reflects node liveness. */
  public void judgeHealthBy(Function<VolumeRecord, HealthReport> health) {
    volumeText.judgeBy(health);
  }

  /** Rewrites a mirrored volume unchanged if its status shows another health. */
  public void refreshStatus(String key, HealthReport health) {
    if (volumeText.isOutdated(key, health)) {
      rewriteVolume(key);
    }
  }

  /**
   * Rewrites a few mirrored volumes unchanged, if their status is far from these samples, by key.
   */
  public void refreshUsage(Map<String, VolumeUsage> samples) {
    volumeText.usage.refresh(samples, this::rewriteVolume);
  }

  private void rewriteVolume(String key) {
    get(Collection.VOLUMES, key)
        .ifPresent(
            entry -> compareAndSet(Collection.VOLUMES, key, entry.revision(), entry.value()));
  }

  /** A change that the API server refuses because of the revision has certainly not happened. */
  private OptionalLong changing(String what, Supplier<OptionalLong> change) {
    return asking(
        what,
        () -> {
          try {
            return change.get();
          } catch (KubernetesClientException refused) {
            if (refused.getCode() == HTTP_CONFLICT || refused.getCode() == HTTP_NOT_FOUND) {
              return OptionalLong.empty();
            }
            throw refused;
          }
        });
  }

  private <T> T asking(String what, Supplier<T> question) {
    acquire(what);
    try {
      return question.get();
    } catch (KubernetesClientException failed) {
      throw new StoreException(
          what + " in the Kubernetes API failed: " + failed.getMessage(), failed);
    } finally {
      requests.release();
    }
  }

  private void acquire(String what) {
    try {
      if (!requests.tryAcquire(QUEUE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new StoreException(
            what + " timed out behind other requests to the Kubernetes API", null);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StoreException(what + " was interrupted", interrupted);
    }
  }

  /** The client is its owner's; watches end by their subscriptions. */
  @Override
  public void close() {}
}
