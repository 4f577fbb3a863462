package io.ashlar.controller.state.internal;

import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's disks as it last reported them, and their adoption by another node. Pure.
 *
 * @param instance the process that reported them
 * @param sequence of that process's report
 * @param stopped it reported them at its shutdown, so it wrote nothing afterwards
 * @param claimants the nodes that began to adopt them, and so may have changed their labels
 */
public record RecordedDisks(
    @StoredAs("instance") long instance,
    @StoredAs("sequence") long sequence,
    @StoredAs("stopped") boolean stopped,
    @StoredAs("disks") List<Disk> disks,
    @StoredAs("claimants") List<String> claimants,
    @StoredAs("adoption") Optional<Adoption> adoption) {

  public static final RecordedDisks NONE =
      new RecordedDisks(0, 0, false, List.of(), List.of(), Optional.empty());

  private static final int FORMER_NODES_MAX = 8;

  /**
   * @param lsn its log was durable up to here, so a disk that recovers less is an outdated copy
   * @param formerNodes the nodes that it was adopted from, oldest first
   * @param claimVolume the PersistentVolume of the pool claim that it is in, or empty
   */
  public record Disk(
      @StoredAs(value = "id", identity = true) long id,
      @StoredAs("pool") String pool,
      @StoredAs("lsn") long lsn,
      @StoredAs("formerNodes") List<String> formerNodes,
      @StoredAs("claimVolume") String claimVolume) {

    public Disk {
      formerNodes = formerNodes == null ? List.of() : List.copyOf(formerNodes);
      claimVolume = Objects.requireNonNullElse(claimVolume, "");
    }

    public Disk withFormerNodes(List<String> next) {
      return new Disk(id, pool, lsn, next, claimVolume);
    }
  }

  /**
   * While this is recorded, the node cannot register.
   *
   * @param opened the adopter has opened the pool, so the adoption can no longer be abandoned
   */
  public record Adoption(
      @StoredAs(value = "node", identity = true) NodeId node,
      @StoredAs("pool") String pool,
      @StoredAs("opened") boolean opened) {}

  public RecordedDisks {
    disks = disks == null ? List.of() : List.copyOf(disks);
    claimants = claimants == null ? List.of() : List.copyOf(claimants);
    adoption = Objects.requireNonNullElse(adoption, Optional.empty());
  }

  public static RecordedDisks of(NodeRecord node) {
    return node.disks().orElse(NONE);
  }

  public List<String> pools() {
    return disks.stream().map(Disk::pool).distinct().sorted().toList();
  }

  public List<Disk> in(String pool) {
    return disks.stream().filter(it -> it.pool.equals(pool)).toList();
  }

  public Optional<Disk> disk(long id) {
    return disks.stream().filter(it -> it.id == id).findFirst();
  }

  /** What a node must find to take over a pool of {@code owner}. */
  public AdoptRequest.Builder request(NodeId owner, String pool) {
    AdoptRequest.Builder request =
        AdoptRequest.newBuilder().addLabels(owner.value()).addAllLabels(claimants);
    in(pool)
        .forEach(
            it ->
                request.addDisks(
                    PoolDisk.newBuilder().setId(it.id).setPool(pool).setDurableLsn(it.lsn)));
    return request;
  }

  /** The pools with a disk that was adopted from this node. */
  public List<String> poolsFrom(NodeId former) {
    return pools().stream()
        .filter(pool -> in(pool).stream().anyMatch(it -> it.formerNodes.contains(former.value())))
        .toList();
  }

  public RecordedDisks adopting(NodeId node, String pool) {
    return new RecordedDisks(
        instance,
        sequence,
        stopped,
        disks,
        Stream.concat(claimants.stream(), Stream.of(node.value())).distinct().toList(),
        Optional.of(new Adoption(node, pool, false)));
  }

  public RecordedDisks opened() {
    return new RecordedDisks(
        instance,
        sequence,
        stopped,
        disks,
        claimants,
        adoption.map(it -> new Adoption(it.node, it.pool, true)));
  }

  public RecordedDisks abandoned() {
    return new RecordedDisks(instance, sequence, stopped, disks, claimants, Optional.empty());
  }

  /** Without the pool that was being adopted. */
  public RecordedDisks handedOver() {
    Adoption done = adoption.orElseThrow();
    return new RecordedDisks(
        instance,
        sequence,
        stopped,
        disks.stream().filter(it -> !it.pool.equals(done.pool)).toList(),
        claimants.stream().filter(it -> !it.equals(done.node.value())).toList(),
        Optional.empty());
  }

  /** Notes on the disks of {@code self} who had them before. */
  public RecordedDisks adoptedBy(NodeId self, NodeId former, RecordedDisks ofFormer) {
    List<Disk> marked = new ArrayList<>();
    for (Disk disk : disks) {
      List<String> names =
          Stream.concat(
                  disk.formerNodes.stream(),
                  ofFormer.disk(disk.id).stream()
                      .flatMap(
                          it -> Stream.concat(it.formerNodes.stream(), Stream.of(former.value()))))
              .filter(it -> !it.equals(self.value()))
              .distinct()
              .toList();
      marked.add(
          disk.withFormerNodes(
              names.subList(Math.max(0, names.size() - FORMER_NODES_MAX), names.size())));
    }
    return new RecordedDisks(instance, sequence, stopped, marked, claimants, adoption);
  }
}
