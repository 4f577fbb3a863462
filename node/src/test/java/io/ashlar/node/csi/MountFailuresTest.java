package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.control.v1.VolumeProblem.Kind;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.CommandException;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MountFailuresTest {

  private static final VolumeId VOLUME = new VolumeId("vol-1");
  private static final Map<String, String> SECRETS = Map.of("encryption-key", "key");

  private long now;
  private final MountFailures failures = new MountFailures(() -> now);

  private List<Kind> after(Exception error) {
    assertThatThrownBy(() ->
            failures.mounting(
                VOLUME,
                SECRETS,
                () -> {
                  throw VolumeTasks.rethrown(error);
                }))
        .isSameAs(error);
    return reported();
  }

  private List<Kind> reported() {
    return failures.problems().stream().map(VolumeProblem::getKind).toList();
  }

  @Test
  void aPermanentErrorIsReportedAtOnceAndUntilTheRetriesEnd() throws IOException {
    assertThat(after(new CommandException("'mount -t xfs' ended with 32", 32)))
        .containsExactly(Kind.MOUNT_REFUSED);
    assertThat(after(new RefusedException(RefusedException.Kind.WRONG_CONTENT, "holds ext4")))
        .containsExactly(Kind.WRONG_CONTENT);
    assertThat(after(new IOException("mkfs failed"))).containsExactly(Kind.MOUNT_FAILED);
    assertThat(failures.secrets(VOLUME)).isEmpty();
    failures.mounting(VOLUME, SECRETS, () -> {});
    assertThat(reported()).isEmpty();

    assertThat(after(new IOException("mkfs failed"))).hasSize(1);
    now += MountFailures.RETRY_WINDOW.toMillis() + 1;
    assertThat(reported()).isEmpty();
  }

  @Test
  void noErrorIsOnlyAPathOrATool() {
    after(new UncheckedIOException(new AccessDeniedException("/target")));
    assertThat(failures.message(VOLUME)).contains("/target: access denied");
    after(ChildProcess.failure(List.of("e2fsck"), new ChildProcess.Result(137, "", "")));
    assertThat(failures.message(VOLUME).orElseThrow()).contains("e2fsck", "out of memory");
  }

  @Test
  void aTransientErrorIsReportedOnlyOnceItHasLasted() {
    for (int minute = 0; minute <= 6; minute += 2) {
      now = Duration.ofMinutes(minute).toMillis();
      assertThat(after(Status.UNAVAILABLE.asRuntimeException())).hasSize(minute == 6 ? 1 : 0);
    }
  }

  @Test
  void aCorruptionOutlastsItsPodButTheSecretsDoNot() {
    assertThat(after(RefusedException.corrupt(VOLUME, "RUN fsck")))
        .containsExactly(Kind.FILE_SYSTEM_CORRUPT);
    assertThat(failures.secrets(VOLUME)).isEqualTo(SECRETS);
    failures.unstaged(VOLUME);
    now += Duration.ofHours(1).toMillis();
    assertThat(reported()).containsExactly(Kind.FILE_SYSTEM_CORRUPT);
    assertThat(failures.secrets(VOLUME)).isEmpty();
    failures.resolved(VOLUME);
    assertThat(reported()).isEmpty();
  }

  @Test
  void aFailedExpansionOutlastsTheMountsOfFurtherPods() throws IOException {
    failures.notExpanded(VOLUME, "at its limit");
    failures.mounting(VOLUME, Map.of(), () -> {});
    assertThat(reported()).containsExactly(Kind.EXPANSION_FAILED);
    assertThat(failures.expanding(VOLUME, () -> true)).isTrue();
    assertThat(reported()).isEmpty();
  }
}
