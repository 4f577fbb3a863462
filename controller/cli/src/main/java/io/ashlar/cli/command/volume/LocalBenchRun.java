package io.ashlar.cli.command.volume;

import io.ashlar.cli.bench.BenchProgress;
import io.ashlar.cli.bench.BenchRun;
import io.ashlar.cli.bench.BenchSpec;
import io.ashlar.cli.bench.LoadGenerator;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.FileSystem;
import io.ashlar.cli.client.generated.NewAttachment;
import io.ashlar.cli.client.generated.NewVolume;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.VolumeParameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs the load in this process, on a scratch volume that is mounted on this node. */
final class LocalBenchRun implements BenchRun {
  private final Api api;
  private final LocalNode node;
  private final Duration timeout;
  private final BenchSpec spec;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private volatile BenchProgress progress = BenchProgress.preparing("starting the load");
  private Future<?> load;
  private String here = "";
  private Optional<Path> directory = Optional.empty();

  LocalBenchRun(Api api, LocalNode node, Duration timeout, BenchSpec spec) {
    this.api = api;
    this.node = node;
    this.timeout = timeout;
    this.spec = spec;
  }

  @Override
  public void start() throws Failure, InterruptedException {
    here = node.run(timeout, "node-id");
    Map<String, String> parameters = new TreeMap<>(spec.parameters());
    parameters.putIfAbsent(VolumeParameter.KEEP_DELETED.key(), "0");
    parameters.putIfAbsent(VolumeParameter.HINT_PRIMARY.key(), here);
    String id =
        api.call(
                Operations.createVolume(
                    NewVolume.builder()
                        .name(spec.name())
                        .sizeBytes(spec.sizeBytes())
                        .fileSystem(new FileSystem("none"))
                        .parameters(parameters)
                        .build()))
            .id();
    api.send(Operations.attachVolume(id, here, NewAttachment.builder().readOnly(false).build()));
    try {
      // Not in /tmp, which the daemon's unit may not share.
      directory = Optional.of(Files.createDirectory(node.directory().resolve(spec.name())));
    } catch (IOException failed) {
      throw BenchRun.failure("cannot create the mount point: " + failed);
    }
    Path device = directory.get().resolve("device");
    var _ = node.run(timeout, "mount", "--", id, "none", device.toString(), "");
    load =
        thread.submit(() -> {
          LoadGenerator.run(device, spec.each(), next -> progress = next);
          return null;
        });
  }

  @Override
  public BenchProgress poll() throws Failure {
    if (load.state() == Future.State.FAILED) {
      throw BenchRun.failure(load.exceptionNow().getMessage());
    }
    return progress;
  }

  @Override
  public String volume() {
    return spec.name();
  }

  @Override
  public void remove() throws Failure, InterruptedException {
    thread.shutdownNow();
    if (!thread.awaitTermination(timeout.toSeconds(), TimeUnit.SECONDS)) {
      throw BenchRun.failure("a request to the scratch volume hangs");
    }
    try {
      if (!here.isEmpty()) {
        delete(api.call(Operations.getVolume(spec.name())).id());
      }
      if (directory.isPresent()) {
        Files.deleteIfExists(directory.get().resolve("device"));
        Files.delete(directory.get());
      }
    } catch (IOException failed) {
      throw BenchRun.failure("cannot delete the mount point: " + failed);
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
    }
  }

  private void delete(String id) throws Failure, InterruptedException {
    var _ = node.run(timeout, "unmount", id);
    api.send(Operations.detachVolume(id, here).unmounted(true));
    api.send(Operations.deleteVolume(id));
  }

  @Override
  public String manualRemoval() {
    return "Run 'ashlar volume unmount %1$s' and 'ashlar volume delete %1$s'."
        .formatted(spec.name());
  }
}
