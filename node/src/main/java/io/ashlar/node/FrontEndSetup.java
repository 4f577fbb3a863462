package io.ashlar.node;

import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.FrontEndChoice;
import io.ashlar.node.frontend.FrontEndKind;
import io.ashlar.node.frontend.FrontEndRouter;
import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.SocketFrontEnd;
import io.ashlar.node.frontend.UdevRules;
import io.ashlar.node.frontend.driver.BlockDriver;
import io.ashlar.node.frontend.driver.DriverFrontEnd;
import io.ashlar.node.frontend.fuse.FuseFrontend;
import io.ashlar.node.frontend.fuse.FuseOptions;
import io.ashlar.node.frontend.nbd.NbdDriver;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.node.frontend.ublk.UblkDriver;
import io.ashlar.node.holder.DescriptorKeeper;
import io.ashlar.node.host.Host;
import io.ashlar.node.host.HostObstacles;
import io.ashlar.node.host.HungTaskPanic;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.sys.IoFlusher;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the front-ends together, and probes which of them this node can use. Thread-safe. */
final class FrontEndSetup {
  private static final Logger LOG = LoggerFactory.getLogger(FrontEndSetup.class);
  private static final HostObstacles HOST = new HostObstacles(Path.of("/"));

  private final NodeConfig config;
  private final Map<FrontEndKind, KernelSupport> probed = new ConcurrentHashMap<>();
  private volatile KernelSupport ublkRefusal;
  private FrontEndChoice logged;

  FrontEndSetup(NodeConfig config) {
    this.config = config;
  }

  /** All front-ends, whichever is chosen: each takes over its own devices. Probes nothing yet. */
  FrontEnd frontEnds(PerLoop<PooledLoop> loops, DescriptorKeeper holder, String tag) {
    UdevRules.HOST.install();
    FuseOptions fuse = FuseOptions.of(tag, config.stateDir().resolve("fuse"), config.deviceDir());
    Path nbdIdentities = config.stateDir().resolve("devices/nbd-indexes");
    RequestBudget budget = new RequestBudget();
    return new FrontEndRouter(
        Map.of(
            FrontEndKind.UBLK,
            withDriver(
                "ublk", new UblkDriver(loops, refusal -> ublkRefusal = refusal, budget), loops),
            FrontEndKind.NBD,
            withDriver("nbd", NbdDriver.recordingIn(nbdIdentities, loops, budget), loops),
            FrontEndKind.FUSE,
            new FuseFrontend(fuse, holder, budget),
            FrontEndKind.SOCKET,
            new SocketFrontEnd(config.nbdSocket())),
        this::choiceForNewDevice);
  }

  private FrontEnd withDriver(String name, BlockDriver driver, PerLoop<PooledLoop> loops) {
    return new DriverFrontEnd(
        driver,
        config.stateDir().resolve("devices").resolve(name),
        config.deviceDir(),
        loops.map(PooledLoop::loop),
        Host.rng()::nextLong);
  }

  /** The operator may have loaded a module since. */
  private FrontEndChoice choiceForNewDevice() {
    FrontEndChoice last = choice();
    if (!last.warning().isEmpty() || last.kind() == FrontEndKind.FUSE) {
      probed.clear();
    }
    return choice();
  }

  /** Blocks while a front-end is probed for the first time. */
  synchronized FrontEndChoice choice() {

    FrontEndChoice choice =
        HungTaskPanic.warn(
            FrontEndChoice.select(config.frontEnd(), this::support), Path.of("/proc/sys/kernel"));
    if (!choice.equals(logged)) {
      logged = choice;
      LOG.info("event=front_end_selected front_end={}", choice.kind());
      if (!choice.warning().isEmpty()) {
        LOG.warn("event=front_end_limited reason=\"{}\"", choice.warning());
      }
    }
    return choice;
  }

  private KernelSupport support(FrontEndKind kind) {
    return kind == FrontEndKind.UBLK && ublkRefusal != null
        ? ublkRefusal
        : probed.computeIfAbsent(kind, this::probe);
  }

  private KernelSupport probe(FrontEndKind kind) {
    KernelSupport support =
        switch (kind) {
          case UBLK -> HOST.forDrivers().orElseGet(UblkDriver::probe);
          case NBD -> HOST.forDrivers().orElseGet(NbdDriver::probe);
          case FUSE -> HOST.forFuse().orElseGet(FuseFrontend::probe);
          case SOCKET -> KernelSupport.FULL;
        };
    LOG.info(
        "event=front_end_probed front_end={} support={} reason=\"{}\"",
        kind,
        support.level(),
        support.problem());
    return support;
  }

  /** Logs the choice and what limits it. */
  void report() {
    var _ = choice();
    if (!IoFlusher.isSet()) {
      LOG.warn(
          "event=no_io_flusher: memory reclaim can deadlock on this daemon. Start it through its"
              + " launcher, with CAP_SYS_RESOURCE.");
    }
  }
}
