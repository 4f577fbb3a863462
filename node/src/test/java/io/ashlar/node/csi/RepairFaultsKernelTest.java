package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.RepairReply.State;
import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.fuse.FuseAttacher;
import io.ashlar.node.loop.FailureLatch.Trigger;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.FileSystems;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real kernel and tools repair a healthy file system after a crash, while its device fails. */
@Tag("kernel")
final class RepairFaultsKernelTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final VolumeId VOLUME = new VolumeId("vol-repair");
  private static final int FILES = 3_000;
  private static final int POINTS = 6;

  private final Mounter mounter = new Mounter(LIMIT);
  private final FileSystems fileSystems = new FileSystems(LIMIT);
  @TempDir Path folder;
  private int copies;

  /** Makes an image whose files are only in its journal, with one that is deleted but open. */
  private void crash(FileSystemKind kind) throws IOException {
    Path live = Files.createDirectory(folder.resolve("live"));
    Path mount = Files.createDirectory(folder.resolve("mount"));
    try (FuseAttacher attacher = new FuseAttacher(live)) {
      Path device = attacher.attach(VOLUME, Map.of()).devicePath();
      fileSystems.make(kind, device);
      mounter.mount(device, mount, kind.type(), List.of());
      try {
        shell(
            "cd %s; exec 3>open; rm open; mkdir d; (cd d; seq %d | xargs touch); sync d d/%d; cp"
                + " --sparse=always %s %s",
            mount, FILES, FILES, live.resolve("disk.img"), folder.resolve("crashed.img"));
      } finally {
        mounter.unmount(mount);
      }
    }
  }

  private static void shell(String format, Object... values) throws IOException {
    ChildProcess.require(LIMIT, List.of("sh", "-ec", format.formatted(values)));
  }

  private FuseAttacher crashedVolume(FileSystemKind kind) throws IOException {
    Path copy = Files.createDirectory(folder.resolve("copy" + copies++));
    shell(
        "rm -f %s/copy*/disk.img; cp --sparse=always %s %s",
        folder, folder.resolve("crashed.img"), copy.resolve("disk.img"));
    FuseAttacher attacher = new FuseAttacher(copy);
    attacher.recordFormat(VOLUME, kind.type(), FormatState.FORMATTED, 1);
    return attacher;
  }

  private State run(FuseAttacher attacher, FileSystemKind kind, boolean dryRun) throws IOException {
    NodeMounts mounts = new NodeMounts(folder.resolve("copy" + (copies - 1)).resolve("dev"));
    Staging staging =
        new Staging(
            attacher,
            mounts,
            mounter,
            fileSystems,
            kind,
            new MountFailures(System::currentTimeMillis));
    return staging.whileUnmounted(
        VOLUME,
        kind,
        Map.of(),
        dryRun,
        device -> {
          RepairTools tools = staging.repairTools(VOLUME, device, _ -> {});
          return tools
              .guard()
              .run(
                  Trigger.READS_AND_WRITES,
                  () -> dryRun ? tools.check(kind, device) : tools.repair(VOLUME, kind, device));
        });
  }

  private long countFiles(FuseAttacher attacher, FileSystemKind kind) throws IOException {
    Path mount = folder.resolve("mount");
    mounter.mount(attacher.attach(VOLUME, Map.of()).devicePath(), mount, kind.type(), List.of());
    try {
      return ChildProcess.require(LIMIT, List.of("ls", mount.resolve("d").toString()))
          .output()
          .lines()
          .count();
    } finally {
      mounter.unmount(mount);
    }
  }

  @ParameterizedTest
  @EnumSource(FileSystemKind.class)
  void aDryRunGivesNoVerdictBeforeTheJournalIsReplayed(FileSystemKind kind) throws IOException {
    crash(kind);
    try (FuseAttacher attacher = crashedVolume(kind)) {
      assertThatThrownBy(() -> run(attacher, kind, true))
          .hasMessageContaining("journal is not replayed");
      assertThat(attacher.writes()).isZero();
      assertThat(countFiles(attacher, kind)).isEqualTo(FILES);
      assertThat(run(attacher, kind, true)).isEqualTo(State.CLEAN);
    }
  }

  @ParameterizedTest
  @EnumSource(FileSystemKind.class)
  void aFailedRequestStopsTheRepairAndCostsNoFile(FileSystemKind kind) throws IOException {
    crash(kind);
    for (Status status : List.of(Status.NO_SPACE, Status.IO_ERROR)) {
      long requests;
      try (FuseAttacher attacher = crashedVolume(kind)) {
        attacher.attachment.fail(-1, status);
        assertThat(run(attacher, kind, false)).isIn(State.CLEAN, State.REPAIRED);
        requests = attacher.attachment.requests();
      }
      int stopped = 0;
      for (int point = 0; point < POINTS; point++) {
        try (FuseAttacher attacher = crashedVolume(kind)) {
          attacher.attachment.fail(requests * point / POINTS, status);
          try {
            assertThat(run(attacher, kind, false)).isIn(State.CLEAN, State.REPAIRED);
          } catch (IOException failed) {
            assertThat(failed)
                .hasMessageContaining(
                    status == Status.NO_SPACE ? "pool is full" : "the volume failed");
            stopped++;
          }
          attacher.attachment.fail(-1, status);
          assertThat(run(attacher, kind, false)).isIn(State.CLEAN, State.REPAIRED);
          assertThat(countFiles(attacher, kind))
              .as("%s at point %d", status, point)
              .isEqualTo(FILES);
        }
      }
      assertThat(stopped).as("repairs that met %s", status).isGreaterThan(POINTS / 2);
    }
  }
}
