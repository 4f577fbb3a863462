package io.ashlar.controller.metadata.etcd;

import static io.ashlar.controller.metadata.etcd.EtcdClients.await;
import static io.ashlar.controller.metadata.etcd.Keyspace.bytes;

import io.ashlar.controller.metadata.ClusterStore;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import io.etcd.jetcd.options.PutOption;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * {@link ClusterStore} in etcd. Reads are etcd's linearizable ones; a write is answered when most
 * members have it on disk. A write is never repeated by the client: the second one would tell
 * "conflict" of a change that the first one made.
 */
public final class EtcdStore implements ClusterStore {
  private final Client client;
  private final KV records;

  /**
   * @param client closed by its owner, after this store
   */
  public EtcdStore(Client client) {
    this.client = client;
    this.records = client.getKVClient();
  }

  @Override
  public Optional<Entry> get(Collection collection, String key) {
    GetResponse answer =
        await("reading " + collection + " " + key, records.get(Keyspace.of(collection, key)));
    return answer.getKvs().stream().map(Keyspace::entry).findFirst();
  }

  @Override
  public Listing list(Collection collection) {
    GetOption all =
        GetOption.builder()
            .isPrefix(true)
            .withSortField(SortTarget.KEY)
            .withSortOrder(SortOrder.ASCEND)
            .build();
    GetResponse answer = await("listing " + collection, records.get(Keyspace.all(collection), all));
    return new Listing(
        answer.getKvs().stream().map(Keyspace::entry).toList(), answer.getHeader().getRevision());
  }

  @Override
  public OptionalLong create(Collection collection, String key, String value) {
    ByteSequence place = Keyspace.of(collection, key);
    return change(
        "creating " + collection + " " + key,
        new Cmp(place, Cmp.Op.EQUAL, CmpTarget.version(0)),
        Op.put(place, bytes(value), PutOption.DEFAULT));
  }

  @Override
  public OptionalLong compareAndSet(
      Collection collection, String key, long expectedRevision, String value) {
    ByteSequence place = Keyspace.of(collection, key);
    return change(
        "changing " + collection + " " + key,
        isAt(place, expectedRevision),
        Op.put(place, bytes(value), PutOption.DEFAULT));
  }

  @Override
  public boolean delete(Collection collection, String key, long expectedRevision) {
    ByteSequence place = Keyspace.of(collection, key);
    return change(
            "deleting " + collection + " " + key,
            isAt(place, expectedRevision),
            Op.delete(place, DeleteOption.DEFAULT))
        .isPresent();
  }

  private static Cmp isAt(ByteSequence place, long revision) {
    return new Cmp(place, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
  }

  /** The revision that the change made; empty if it was not allowed and nothing has changed. */
  private OptionalLong change(String what, Cmp allowed, Op change) {
    TxnResponse answer = await(what, records.txn().If(allowed).Then(change).commit());
    return answer.isSucceeded()
        ? OptionalLong.of(answer.getHeader().getRevision())
        : OptionalLong.empty();
  }

  @Override
  public Subscription watch(Collection collection, long fromRevision, Watcher watcher) {
    return new EtcdWatch(client, this, collection, watcher).start(fromRevision);
  }

  /** The client is its owner's; watches end by their subscriptions. */
  @Override
  public void close() {}
}
