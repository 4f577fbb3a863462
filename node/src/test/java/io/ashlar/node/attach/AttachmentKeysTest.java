package io.ashlar.node.attach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.GetDataKeyReply;
import io.ashlar.control.v1.Membership;
import io.ashlar.control.v1.RecordKeyRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.TestKeySources;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.VolumeId;
import io.ashlar.node.holder.Holder;
import io.ashlar.node.holder.HolderClient;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where data keys come from, over restarts of the daemon, with a real holder. */
final class AttachmentKeysTest {
  private static final VolumeId VOLUME = new VolumeId("vol-1");
  private static final Map<String, String> ONE = secret(1);
  private static final Map<String, String> TWO = secret(2);

  private final WrappedKey wrapped = Keyring.of(ONE, Optional.empty()).newKey();
  private final List<RecordKeyRequest> recorded = new ArrayList<>();
  private final List<HolderClient> clients = new ArrayList<>();
  private @TempDir Path folder;
  private Holder holder;

  private static Map<String, String> secret(int... fills) {
    List<String> lines = new ArrayList<>();
    for (int fill : fills) {
      byte[] key = new byte[DataKey.BYTES];
      Arrays.fill(key, (byte) fill);
      lines.add(Base64.getEncoder().encodeToString(key));
    }
    return Map.of("encryption-key", String.join("\n", lines));
  }

  @BeforeEach
  void startHolder() throws IOException {
    holder = new Holder(folder.resolve("holder.sock"));
    Thread.ofPlatform().daemon().start(holder::serve);
  }

  @AfterEach
  void stopHolder() {
    clients.forEach(HolderClient::close);
    holder.close();
  }

  /** Of one process of the node daemon. */
  private AttachmentKeys daemon(Consumer<RecordKeyRequest> records) {
    clients.add(new HolderClient(folder.resolve("holder.sock"), Duration.ofSeconds(5)));
    return new AttachmentKeys(
        clients.getLast(),
        records,
        TestKeySources.of(Optional.empty(), Optional.empty()),
        Optional.empty());
  }

  private VolumeView attached(long generation) {
    return VolumeView.newBuilder()
        .setVolumeId(VOLUME.value())
        .setMembership(Membership.newBuilder().setGeneration(generation))
        .setKey(
            io.ashlar.control.v1.WrappedKey.newBuilder()
                .setText(wrapped.text())
                .setCheck(wrapped.check()))
        .build();
  }

  private String unlocked(AttachmentKeys keys, long generation, Map<String, String> secrets)
      throws IOException {
    return keys.unlock(attached(generation), secrets).orElseThrow().data().check();
  }

  private AttachmentKeys daemonThatIsGiven(byte[] key) {
    clients.add(new HolderClient(folder.resolve("holder.sock"), Duration.ofSeconds(5)));
    GetDataKeyReply reply =
        GetDataKeyReply.newBuilder().setDataKey(ByteString.copyFrom(key)).build();
    return new AttachmentKeys(
        clients.getLast(),
        recorded::add,
        TestKeySources.of(Optional.empty(), Optional.empty()),
        Optional.of(_ -> reply));
  }

  @Test
  void aKeyFromTheControllerIsVerifiedAndSurvivesARestart() throws IOException {
    Keyring cluster = Keyring.ofCluster(ONE.get("encryption-key"), "test");
    WrappedKey key = cluster.newKey();
    VolumeView.Builder builder = attached(1).toBuilder();
    builder.getKeyBuilder().setText(key.text()).setCheck(key.check());
    VolumeView view = builder.build();

    assertThatThrownBy(() -> daemonThatIsGiven(new byte[DataKey.BYTES]).unlock(view, Map.of()))
        .isInstanceOf(KeyException.class);
    assertThat(daemonThatIsGiven(cluster.unwrap(key).secret()).unlock(view, TWO)).isPresent();
    assertThat(daemon(recorded::add).unlock(view, Map.of()))
        .map(it -> it.data().check())
        .contains(key.check());
    assertThat(recorded).isEmpty();
  }

  @Test
  void aPlainVolumeNeedsNoKey() throws IOException {
    VolumeView plain = attached(1).toBuilder().clearKey().build();
    assertThat(daemon(recorded::add).unlock(plain, ONE)).isEmpty();
  }

  @Test
  void aLaterProcessHasTheKeyOfTheSameAttachmentWithoutSecrets() throws IOException {
    assertThat(unlocked(daemon(recorded::add), 1, ONE)).isEqualTo(wrapped.check());

    AttachmentKeys later = daemon(recorded::add);
    assertThat(unlocked(later, 1, Map.of())).isEqualTo(wrapped.check());
    assertThat(unlocked(later, 1, Map.of())).isEqualTo(wrapped.check());
    assertThatThrownBy(() -> unlocked(later, 2, Map.of())).isInstanceOf(KeyException.class);

    later.forget(VOLUME);
    assertThatThrownBy(() -> unlocked(later, 1, Map.of())).isInstanceOf(KeyException.class);
    assertThat(clients.getFirst().list()).isEmpty();
    assertThat(recorded).isEmpty();
  }

  @Test
  void aWrongKeyIsRefusedAndNothingIsKept() throws IOException {
    AttachmentKeys keys = daemon(recorded::add);
    assertThatThrownBy(() -> unlocked(keys, 1, TWO))
        .isInstanceOf(KeyException.class)
        .hasMessageContaining("wrapped by key");
    assertThat(clients.getFirst().list()).isEmpty();
    assertThat(unlocked(keys, 1, ONE)).isEqualTo(wrapped.check());
  }

  @Test
  void aRotatedKeyIsNotedAndAControllerThatIsAwayDoesNotMatter() throws IOException {
    Map<String, String> rotated = secret(2, 1);
    Consumer<RecordKeyRequest> away =
        request -> {
          throw Status.UNAVAILABLE.asRuntimeException();
        };
    assertThat(unlocked(daemon(away), 1, rotated)).isEqualTo(wrapped.check());

    assertThat(unlocked(daemon(recorded::add), 2, rotated)).isEqualTo(wrapped.check());

    RecordKeyRequest request = recorded.getFirst();
    assertThat(request.getVolumeId()).isEqualTo("vol-1");
    assertThat(request.getGeneration()).isEqualTo(2);
    WrappedKey anew = new WrappedKey(request.getKey().getText(), request.getKey().getCheck());
    assertThat(Keyring.of(TWO, Optional.empty()).unwrap(anew).check()).isEqualTo(wrapped.check());
  }
}
