package io.ashlar.controller.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.state.Indexed;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.StoredAs;
import io.ashlar.testing.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordsTest {
  record Part(@StoredAs(value = "id", identity = true) long id, @StoredAs("size") int size) {}

  record Thing(
      @StoredAs("owner") String owner,
      @StoredAs("parts") List<Part> parts,
      @StoredAs(value = "note", since = FeatureLevel.SUPPORTED) Optional<String> note)
      implements Indexed {
    @Override
    public Set<String> indexTerms() {
      return Set.of(owner);
    }
  }

  private ClusterStore store;
  private Records<Thing> records;
  private int level = FeatureLevel.MINIMUM;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = new EmbeddedStore(folder.resolve("db"));
    records = new Records<>(store, Collection.VOLUMES, Thing.class, wanted -> wanted <= level);
  }

  @AfterEach
  void close() {
    records.cached().close();
    store.close();
  }

  private static Thing thing(String owner) {
    return new Thing(owner, List.of(), Optional.empty());
  }

  private void put(String key, String json) {
    store.create(Collection.VOLUMES, key, json.replace('\'', '"'));
  }

  private String stored(String key) {
    return store.get(Collection.VOLUMES, key).orElseThrow().value();
  }

  @Test
  void unknownFieldsFollowTheirElementThroughRandomRewrites() throws Exception {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      String key = "k" + seed;
      put(
          key,
          "{'owner':'a','top':{'x':[1]},'parts':[{'id':0,'size':1,'tag':0},{'id':1,'size':1,'tag':1},{'id':2,'size':1,'tag':2}]}");
      Versioned<Thing> current = records.get(key).orElseThrow();
      for (int step = 0; step < 4; step++) {
        List<Part> parts = new ArrayList<>(current.value().parts());
        parts.set(random.nextInt(3), new Part(10L + step, 0));
        parts.replaceAll(part -> new Part(part.id(), random.nextInt()));
        Collections.shuffle(parts, random);
        current = records.swap(current, new Thing("b", parts, Optional.empty())).orElseThrow();

        JsonNode json = new ObjectMapper().readTree(stored(key));
        assertThat(json.at("/top/x/0").asInt()).isEqualTo(1);
        for (JsonNode part : json.get("parts")) {
          int id = part.get("id").asInt();
          assertThat(part.path("tag").asInt(-1)).as("seed %d", seed).isEqualTo(id < 10 ? id : -1);
        }
        assertThat(records.get(key).orElseThrow().value()).isEqualTo(current.value());
      }
    }
  }

  @Test
  void aNewFieldIsWrittenOnlyAtItsFeatureLevel() {
    Versioned<Thing> plain = records.create("a", thing("x")).orElseThrow();
    Thing noted = new Thing("x", List.of(), Optional.of("hello"));
    assertThatThrownBy(() -> records.swap(plain, noted))
        .hasMessageContaining("feature level " + FeatureLevel.SUPPORTED);
    assertThat(stored("a")).doesNotContain("note");

    level = FeatureLevel.SUPPORTED;
    records.swap(plain, noted);
    assertThat(stored("a")).contains("hello");
  }

  @Test
  void aClearedFieldIsNotMistakenForAnUnknownOne() {
    put("a", "{'owner':'x','parts':[],'note':'n','newer':1}");
    records.update("a", _ -> thing("x"));
    assertThat(stored("a")).contains("newer").doesNotContain("note");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "null", "[]", "{'owner':'sec", "{'owner':'x','parts':'secret'}"})
  void anUnreadableRecordIsIsolatedAndNeverAbsent(String json) {
    records.create("good", thing("x"));
    put("bad", json);

    assertThat(records.list()).extracting(Versioned::key).containsExactly("good");
    assertThat(records.unreadable())
        .extracting(UnreadableRecord::name)
        .containsExactly("volumes/bad");
    assertThatThrownBy(() -> records.get("bad"))
        .isInstanceOf(UnreadableRecordException.class)
        .hasMessageNotContaining("sec");
    assertThatThrownBy(() -> records.listFor("owner", "x"))
        .isInstanceOf(UnreadableRecordException.class);
    assertThat(records.create("bad", thing("y"))).isEmpty();
  }

  @Test
  void aCachedListingFailsForAnUnreadableRecordThatMayBelongToIt() {
    records.create("good", thing("x"));
    put("bad", "{'owner':'x','parts':7}");
    try (CachedRecords<Thing> cached = records.cached().load(System::nanoTime)) {
      assertThatThrownBy(() -> cached.allFor("owner", "x"))
          .isInstanceOf(UnreadableRecordException.class);
      assertThat(cached.allFor("owner", "y")).extracting(Versioned::key).containsExactly("good");
    }
  }

  @Test
  void anUnreadableRecordDoesNotBlockWhatItCannotMention() {
    put("bad", "{'owner':'x1','parts':7}");
    assertThat(records.listFor("owner", "x")).isEmpty();
  }

  @Test
  void theCacheHasOwnWritesAtOnceAndOthersByWatch() throws Exception {
    CachedRecords<Thing> cached = records.cached().load(System::nanoTime);
    Versioned<Thing> own = records.create("own", thing("x")).orElseThrow();
    assertThat(cached.withTerm("x")).containsExactly(own);
    records.delete(own);
    assertThat(cached.all()).isEmpty();

    put("other", "{'owner':'y','parts':[]}");
    Eventually.await(() -> cached.withTerm("y").size() == 1);
    assertThat(cached.values()).containsExactly(thing("y"));
  }
}
