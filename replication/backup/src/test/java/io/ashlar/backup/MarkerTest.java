package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No single object decides over a repository. */
final class MarkerTest {
  private static final String MARKER = "ashlar-repository.json";
  private static final byte[] LOGIN_PAGE =
      "\n<!DOCTYPE html><html><body>Log in</body></html>".getBytes(StandardCharsets.UTF_8);

  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();

  private Manifest backUp(Repository repository) {
    return volume.backUp(repository, volume.fill(0, 9).snapshot(), null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlainRepositoryOpensWithoutItAndGetsItBack(boolean corrupt) {
    Manifest backup = backUp(Repository.openOrCreate(store));
    byte[] marker = store.objects.remove(MARKER);
    if (corrupt) {
      store.objects.put(MARKER, new byte[9]);
    }
    Repository repository = Repository.open(store);
    volume.assertRestores(repository, backup);
    assertThat(repository.restoreMarker()).isTrue();
    assertThat(store.objects.get(MARKER)).isEqualTo(marker);
    assertThat(Repository.open(store).restoreMarker()).isFalse();
  }

  @Test
  void anEncryptedOneOpensOnlyWithItsKey() {
    Keyring keyring = Keyring.ofCluster("A".repeat(43) + "=", "the test key");
    WrappedKey wrapped = keyring.newKey();
    DataKey key = keyring.unwrap(wrapped).ofRepository();
    Repository.createEncrypted(store, key.check(), wrapped);
    Manifest backup = backUp(Repository.open(store, Optional.of(key)));

    store.delete(MARKER);
    assertThat(Repository.keyId(store)).contains(key.check());
    Stream.of("keys/", "decisions/").flatMap(it -> store.keys(it).stream()).forEach(store::delete);
    assertThatThrownBy(() -> Repository.openOrCreate(store)).hasMessageContaining("is encrypted");
    assertThatThrownBy(() -> Repository.open(store, Optional.of(ModelVolume.KEY)))
        .hasMessageContaining("wrong key");
    assertThat(store.objects).doesNotContainKey(MARKER);

    Repository repository = Repository.open(store, Optional.of(key));
    volume.assertRestores(repository, backup);
    assertThat(repository.restoreMarker()).isTrue();
    assertThat(Repository.keyId(store)).contains(key.check());
  }

  @Test
  void aProxysLoginPageIsNeitherDamageNorATombstone() {
    Repository repository = Repository.openOrCreate(store);
    Manifest backup = backUp(repository);
    store.objects.replaceAll((_, _) -> LOGIN_PAGE);
    assertThatThrownBy(() -> Repository.open(store)).hasMessageContaining("proxy's login");
    assertThatThrownBy(() -> repository.findDamaged(ModelVolume.ID, new Meter(0)))
        .hasMessageContaining("proxy's login");
    store.objects.put("deleted/%s/%s".formatted(ModelVolume.ID, backup.id()), LOGIN_PAGE);
    assertThatThrownBy(() -> repository.isDeleted(ModelVolume.ID, backup.id()))
        .hasMessageContaining("proxy's login");
  }
}
