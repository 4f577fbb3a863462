package io.ashlar.controller;

import io.ashlar.control.v1.CatalogEntries;
import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.control.v1.CatalogGrpc;
import io.ashlar.control.v1.ListCatalogRequest;
import io.ashlar.control.v1.PutCatalogReply;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A node's recovery catalog. Until it is enabled, it responds like a node of the first release. */
final class FakeCatalog extends CatalogGrpc.CatalogImplBase {
  private final Map<String, CatalogEntry> entries = new ConcurrentHashMap<>();
  volatile boolean enabled;

  @Override
  public void put(CatalogEntries request, StreamObserver<PutCatalogReply> observer) {
    if (!enabled) {
      super.put(request, observer);
      return;
    }
    request.getEntriesList().forEach(entry -> entries.put(entry.getVolumeId(), entry));
    observer.onNext(PutCatalogReply.getDefaultInstance());
    observer.onCompleted();
  }

  @Override
  public void list(ListCatalogRequest request, StreamObserver<CatalogEntries> observer) {
    if (!enabled) {
      super.list(request, observer);
      return;
    }
    observer.onNext(CatalogEntries.newBuilder().addAllEntries(entries.values()).build());
    observer.onCompleted();
  }
}
