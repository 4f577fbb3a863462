package io.ashlar.node;

import io.ashlar.http.VolumeLabels;
import io.ashlar.node.adoption.DiskReporter;
import io.ashlar.node.agent.NodeStatus;
import io.ashlar.node.agent.VolumeClaims;
import io.ashlar.node.agent.VolumeProblems;
import io.ashlar.node.attach.Attachments;
import io.ashlar.node.attach.FillingPools;
import io.ashlar.node.health.ProgressMonitor;
import io.ashlar.node.host.HostSpace;
import io.ashlar.node.kubelet.RegistrationOptions;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.node.rpc.AgentService;
import java.util.concurrent.TimeUnit;

/** The state that heartbeats, metrics and readiness report. */
final class Telemetry {
  final NodeMetrics metrics = new NodeMetrics();
  final HostSpace hostSpace;
  final ProgressMonitor progress;
  final EngineSampler sampler;
  final VolumeProblems problems;
  final NodeStatus status;
  final VolumeClaims claims;
  final DiskReporter disks;
  final FlushReporter flushes;
  final FillingPools fillingPools = new FillingPools();
  private final NodeResources node;

  Telemetry(NodeResources node) {
    this.node = node;
    this.hostSpace = new HostSpace(node.config.kubelet().map(RegistrationOptions::folder));
    this.progress =
        new ProgressMonitor(node.config.node(), node.dependencies, node.clock, metrics, hostSpace);
    this.disks =
        new DiskReporter(
            by -> DiskMoves.stopSuperseded(node.stateDir.path(), node.config.node(), by));
    this.flushes = new FlushReporter(node.clock);
    this.sampler =
        new EngineSampler(node.storeLoop, metrics, progress, disks, flushes, node.classesInUse);
    this.problems = new VolumeProblems(node.clock);
    this.status = new NodeStatus(node.level, problems);
    this.claims = new VolumeClaims(metrics::volumeIds, node.clock);
  }

  /** From here on, heartbeats carry the pool's space and the inventory version. Blocks. */
  void sampleOnce(DataPlane engine, AgentService agent) throws InterruptedException {
    for (RunningPool pool : engine.pools.all()) {
      pool.await(() -> sampler.samplePool(pool));
      pool.await(() -> agent.sampleInventory(pool.diskClass()));
    }
    disks.start();
    status.announceInventory(agent::inventoryVersion);
  }

  void startSampling(DataPlane engine, AgentService agent) {
    sampler.start(engine.pools, engine.coordinators, agent::sampleInventory);
    metrics.node(node.level::current);
    metrics.heap(engine.pools.memory::heapBytes, engine.pools.memory::neededHeapBytes);
  }

  /** Reports the attached volumes whose requests do not complete or wait for space, from now on. */
  void watch(Attachments attachments) {
    attachments.findStalls(problems::stalled);
    attachments.waitingForSpace().forEach(problems::waitsForSpace);
    node.storeLoop.after(TimeUnit.SECONDS.toNanos(1), () -> watch(attachments));
  }

  String scrape() {
    return VolumeLabels.add(metrics.scrape(), claims::of);
  }
}
