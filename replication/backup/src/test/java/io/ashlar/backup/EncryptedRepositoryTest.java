package io.ashlar.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EncryptedRepositoryTest {
  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();
  private final Repository repository = create(store, keyring(1));

  private static Keyring keyring(int seed) {
    byte[] key = new byte[DataKey.BYTES];
    Arrays.fill(key, (byte) seed);
    return Keyring.ofCluster(Base64.getEncoder().encodeToString(key), "the test key");
  }

  private static Repository create(ObjectStore store, Keyring keyring) {
    WrappedKey key = keyring.newKey();
    Repository.createEncrypted(store, keyring.unwrap(key).ofRepository().check(), key);
    return open(store, keyring);
  }

  private static Repository open(ObjectStore store, Keyring keyring) {
    String id = Repository.keyId(store).orElseThrow();
    return Repository.open(
        store,
        Optional.of(
            RepositoryKeys.unlock(id, new RepositoryKeys(store).copiesOf(id), keyring).key()));
  }

  private Manifest backUp(Manifest parent) {
    return volume.backUp(repository, volume.fill(2, parent == null ? 9 : 1).snapshot(), parent);
  }

  @Test
  void pruningAndScansWorkAndNothingIsReadable() {
    Manifest first = backUp(null);
    Manifest second = backUp(first);
    Pruner.delete(repository, ModelVolume.ID, first.id());
    volume.assertRestores(open(store, keyring(1)), second);
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0))).isEmpty();
    assertThat(store.objects.values())
        .noneMatch(it ->
            new String(it, UTF_8).contains("bak-")
                || HexFormat.of().formatHex(it).startsWith("28b52ffd"));
    store.delete(store.keys("data/" + ModelVolume.ID + "/0/" + first.id()).getFirst());
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0))).containsOnlyKeys(second.id());
  }

  @Test
  void aRepeatedAttemptUploadsNoPackAgain() {
    Manifest draft = volume.fill(0, 100).snapshot();
    volume.backUp(repository, draft, null);
    store.keys("manifests/").forEach(store::delete);
    store.uploaded.set(0);
    volume.assertRestores(repository, volume.backUp(repository, draft, null));
    assertThat(store.uploaded.get()).isLessThan(BLOCK_BYTES);
  }

  @Test
  void aSwappedOrForgedManifestFailsDespiteItsChecksum() {
    Manifest first = backUp(null);
    Manifest second = backUp(first);
    String folder = repository.of(ModelVolume.ID).manifests();
    for (byte[] content :
        List.of(
            store.objects.get(store.keys(folder).getFirst()),
            Documents.encode(second.with(first.content())))) {
      store.keys(folder + second.id()).forEach(store::delete);
      store.objects.put(folder + ObjectNames.of(second.id(), ByteBuffer.wrap(content)), content);
      assertThatThrownBy(() -> repository.find(ModelVolume.ID, second.id()))
          .hasMessageContaining("fails authentication");
    }
  }

  @Test
  void everyChangeOfAnObjectFailsAuthentication() {
    ObjectCipher cipher = new ObjectCipher(ModelVolume.KEY);
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      byte[] plain = new byte[random.nextInt(100)];
      random.nextBytes(plain);
      ByteBuffer stored =
          ByteBuffer.allocate(plain.length + ObjectCipher.OVERHEAD_BYTES).put(plain).flip();
      cipher.encrypt("here", stored);
      byte[] changed = stored.array().clone();
      changed[random.nextInt(changed.length)] ^= 1;
      assertThat(cipher.decrypt("here", ByteBuffer.wrap(changed))).isFalse();
      assertThat(
              cipher.decrypt(
                  "here",
                  ByteBuffer.wrap(Arrays.copyOf(stored.array(), random.nextInt(changed.length)))))
          .isFalse();
      assertThat(cipher.decrypt("there", ByteBuffer.wrap(stored.array().clone()))).isFalse();
      assertThat(cipher.decrypt("here", stored)).isTrue();
      assertThat(stored).isEqualTo(ByteBuffer.wrap(plain));
    }
  }

  /** The vector was computed from the format's description, with Node.js. */
  @Test
  void theFormatIsFrozen() {
    ByteBuffer stored =
        ByteBuffer.allocate(2 + ObjectCipher.OVERHEAD_BYTES).put("{}".getBytes(UTF_8)).flip();
    new ObjectCipher(ModelVolume.KEY.ofRepository()).encrypt("place", stored);
    assertThat(stored.array())
        .asBase64Encoded()
        .isEqualTo("nlPCkv+0h4SadGmZ6Mhjsw1xyUpApHk8kYvGz/WKN+nHFKGtIl1J4YQrycvb7vaoj8o=");
  }

  @Test
  void aWrongKeyIsNoDamage() {
    assertRefused(() -> open(store, keyring(2)), "wrong key");
    assertRefused(() -> Repository.open(store, Optional.of(ModelVolume.KEY)), "wrong key");
    assertRefused(() -> Repository.openOrCreate(store), "is encrypted");
    store.objects.put("ashlar-repository.json", "{\"format\":1}".getBytes(UTF_8));
    assertRefused(() -> Repository.open(store, Optional.of(ModelVolume.KEY)), "is not encrypted");
  }

  @Test
  void aLostMarkerNeverBringsAnotherKey() {
    Manifest backup = backUp(null);
    store.delete("ashlar-repository.json");
    assertRefused(() -> Repository.openOrCreate(store), "is encrypted");
    volume.assertRestores(create(store, keyring(1)), backup);
    store.objects.get(store.keys("keys/").getFirst())[50] ^= 1;
    assertRefused(() -> open(store, keyring(1)), "missing or corrupt");
    store.delete("ashlar-repository.json");
    assertRefused(() -> create(store, keyring(1)), "holds backups");
  }

  @Test
  void concurrentCreatorsAgreeOnOneKey() {
    for (int request = 1; request <= 11; request++) {
      MemoryStore shared = new MemoryStore();
      List<String> ids = new ArrayList<>();
      Runnable creator =
          () -> {
            create(shared, keyring(1));
            ids.add(Repository.keyId(shared).orElseThrow());
          };
      shared.before(request, creator);
      creator.run();
      assertThat(ids).hasSize(2).containsOnly(ids.getFirst());
    }
  }

  private static void assertRefused(Runnable work, String reason) {
    assertThatThrownBy(work::run)
        .hasMessageContaining(reason)
        .hasFieldOrPropertyWithValue("kind", BackupException.Kind.PERMANENT);
  }
}
