package io.ashlar.sanity.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.soak.RetryingApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The backups of one {@link HistoryRun}, in the target "model", and their restores. */
final class HistoryBackups {
  private final HistoryFamily family;
  private final RetryingApi api;
  private final Random random;
  private final Path keyFile;
  private final List<HistoryPoint> backups = new ArrayList<>();

  HistoryBackups(HistoryFamily family) throws IOException {
    this.family = family;
    this.api = family.api;
    this.random = family.random;
    keyFile =
        Files.writeString(
            family.site.folder("key-" + family.seed), "encryption-key=" + HistoryFamily.KEY);
  }

  int count() {
    return backups.size();
  }

  void restoreAny() throws Exception {
    if (!backups.isEmpty()) {
      family.adopt(restore(family.pick(backups)));
    }
  }

  void restoreAndDeleteAll() throws Exception {
    while (!backups.isEmpty()) {
      HistoryPoint backup = backups.remove(random.nextInt(backups.size()));
      family.delete(restore(backup));
      deleteBackup(backup);
    }
  }

  void backUp(ModelledVolume volume) throws Exception {
    String name = family.name();
    api.send(
        "POST",
        "/backups",
        Map.of("name", name, "target", "model", "volumes", List.of(volume.name)));
    api.awaitState("/backups/" + name, "ready");
    backups.add(new HistoryPoint(name, volume, volume.content()));
  }

  /** Any backup may go, including the base of others. */
  void prune() throws Exception {
    if (!backups.isEmpty()) {
      deleteBackup(backups.remove(random.nextInt(backups.size())));
    }
  }

  private void deleteBackup(HistoryPoint backup) throws Exception {
    String path = "/backups/" + backup.id;
    api.sendOnce("DELETE", path, Map.of(), () -> api.get(path).isMissingNode());
    api.await(path, JsonNode::isMissingNode);
  }

  private ModelledVolume restore(HistoryPoint backup) throws Exception {
    String name = family.name();
    Map<String, Object> request = new HashMap<>(Map.of("name", name, "backup", backup.id));
    if (family.encrypted) {
      request.put("keySecret", keyFile.toString());
    }
    api.send("POST", "/restores", request);
    api.awaitState("/restores/" + name, "done");
    return family.verified("restore", family.open(name, backup.content.clone()));
  }
}
