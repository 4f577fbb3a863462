package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.BackupReader;
import io.ashlar.backup.BlockSource;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.backup.Repository;
import io.ashlar.backup.VolumeSink;
import io.ashlar.codec.DataKey;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.Blocks;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Proves that some keys open a repository's backups. For each wrapping key, it reads the first data
 * of the newest backup that needs it.
 */
record KeyCheck(Repository repository, List<Keyring> keyrings, Consumer<String> report) {
  private static final int WINDOW_BLOCKS = 256;

  /**
   * @param backups oldest first
   */
  void run(List<Manifest> backups) {
    Map<String, Manifest> newest = new TreeMap<>();
    backups.forEach(it -> newest.put(keyName(it), it));
    for (Manifest backup : newest.values()) {
      read(backup, backup.volume().key().map(it -> unwrap(backup, it)));
      report.accept(
          "  read backup %s of volume %s".formatted(backup.name(), backup.volume().name()));
    }
  }

  /** Vault names only a key's version, so two volumes with the same name for it may differ. */
  private static String keyName(Manifest backup) {
    String name = backup.volume().key().map(WrappedKey::wrappedBy).orElse("");
    return name.startsWith("vault:") ? name + backup.volume().id() : name;
  }

  private DataKey unwrap(Manifest backup, WrappedKey key) {
    String outage = "";
    for (Keyring keyring : keyrings) {
      try {
        return keyring.unwrap(key);
      } catch (KeyException failed) {
        outage =
            failed.kind() == KeyException.Kind.WRONG ? outage : " (" + failed.getMessage() + ")";
      }
    }
    throw BackupException.permanent(
        "backup %s of volume %s needs the wrapping key %s, which the kit does not provide%s: write"
            + " the kit again. If that key is neither a cluster key nor a target's, name it with"
            + " --key-secret",
        backup.name(), backup.volume().name(), key.wrappedBy(), outage);
  }

  private void read(Manifest backup, Optional<DataKey> key) {
    long blocks = backup.snapshot().sizeBytes() / Blocks.BLOCK_BYTES;
    FirstData sink = new FirstData();
    try (BlockSource source =
        new BackupReader(repository, backup, new Meter(0))
            .open(key, Path.of(System.getProperty("java.io.tmpdir")))) {
      for (long at = 0; at < blocks && !sink.found; at += WINDOW_BLOCKS) {
        source.read(at, (int) Math.min(WINDOW_BLOCKS, blocks - at), sink);
      }
    }
  }

  private static final class FirstData implements VolumeSink {
    boolean found;

    @Override
    public void write(long firstBlock, ByteBuffer blocks) {
      found = true;
    }

    @Override
    public void zero(long firstBlock, long blocks) {}

    @Override
    public void flush() {}
  }
}
