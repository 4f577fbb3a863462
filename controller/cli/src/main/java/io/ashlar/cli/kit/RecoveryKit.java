package io.ashlar.cli.kit;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.BackupTarget;
import io.ashlar.cli.client.generated.KeyLocation;
import io.ashlar.cli.client.generated.Mirror;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.text.KeyLines;
import io.ashlar.text.TextFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The content of a kit, and its YAML file.
 *
 * @param clusterKey in the form of a key file; empty if the cluster has none
 * @param secrets by the name of their Secret, or the path of their file
 * @param targets the specs of the backup targets, by name
 */
public record RecoveryKit(
    String format,
    boolean kubernetes,
    String clusterKey,
    Map<String, Map<String, String>> secrets,
    Map<String, ObjectNode> targets) {
  static final String FORMAT = "ashlar-recovery-kit/1";
  static final String KEY_ENTRY = "encryption-key";
  static final String ENTRY_NAMES = "(AWS_|AZURE_|vault-)[-\\w]+|" + KEY_ENTRY;

  private static final int BYTES_MAX = 2 << 20;
  private static final YAMLMapper YAML =
      YAMLMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  public RecoveryKit {
    require(FORMAT.equals(format) && clusterKey != null, "unknown format");
    secrets = new TreeMap<>(secrets);
    targets = new TreeMap<>(targets);
    for (Map<String, String> entries : secrets.values()) {
      entries.forEach(
          (name, value) -> require(name.matches(ENTRY_NAMES) && value != null, "invalid entry"));
    }
    for (ObjectNode spec : targets.values()) {
      require(
          spec.hasNonNull("url") && secrets.keySet().containsAll(secretsOf(spec)),
          "incomplete target");
    }
  }

  private static List<String> secretsOf(ObjectNode spec) {
    return Stream.of("secret", "keySecret")
        .map(it -> spec.path(it).asText(""))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /** Reads the entries of a Secret or a secret file. */
  private interface SecretSource {
    Map<String, String> read(String name) throws Failure, InterruptedException;
  }

  /** Whether this command runs in a controller's pod, whose files the user does not keep. */
  public static boolean runsInPod(Api api) {
    return api.kubernetes().isEmpty() && PodSecrets.of(System.getenv()).isPresent();
  }

  private static SecretSource source(Api api, KeyLocation key) {
    if (api.kubernetes().isPresent()) {
      return new KitSecrets(api.kubernetes().get())::read;
    }
    Optional<PodSecrets> pod = PodSecrets.of(System.getenv());
    if (pod.isPresent()) {
      return pod.get()::read;
    }
    require(
        key.secret().isEmpty(),
        "the keys are in Kubernetes Secrets, which a direct connection to a controller cannot"
            + " read. Run this with 'kubectl ashlar'");
    return KitFiles::readSecret;
  }

  /** Reads keys and credentials with the user's own rights, since the API never returns them. */
  public static RecoveryKit collect(Api api, List<String> keySecrets)
      throws Failure, InterruptedException {
    KeyLocation key = api.call(Operations.locateClusterKey());
    SecretSource source = source(api, key);
    Map<String, ObjectNode> targets = new TreeMap<>();
    api.call(Operations.listBackupTargets())
        .items()
        .forEach(it -> targets.put(it.name(), (ObjectNode) it.spec().json()));
    Set<String> names = new TreeSet<>(keySecrets);
    targets.values().forEach(it -> names.addAll(secretsOf(it)));
    Map<String, Map<String, String>> secrets = new TreeMap<>();
    for (String name : names) {
      secrets.put(name, secret(source, name));
    }
    addKeysOfMirrors(api, source, secrets);
    Optional<String> place = key.secret().or(key::file);
    String clusterKey =
        place.isEmpty() ? "" : secret(source, place.get()).getOrDefault(KEY_ENTRY, "");
    boolean kubernetes = api.kubernetes().isPresent() || runsInPod(api);
    return new RecoveryKit(FORMAT, kubernetes, clusterKey, secrets, targets);
  }

  /** Best effort: {@link #missingKeys} names a key that the backups need and this leaves out. */
  private static void addKeysOfMirrors(
      Api api, SecretSource source, Map<String, Map<String, String>> secrets)
      throws InterruptedException {
    List<Mirror> mirrors;
    try {
      mirrors = api.call(Operations.listMirrors()).items();
    } catch (Failure olderController) {
      return;
    }
    for (Mirror mirror : mirrors) {
      String name = mirror.spec().keySecret().orElse("");
      try {
        if (!name.isEmpty() && !secrets.containsKey(name)) {
          secrets.put(name, secret(source, name));
        }
      } catch (Failure unreadable) {
        // The kit is still worth writing, and its warning names the key.
      }
    }
  }

  /** The wrapping keys that this cluster's targets and backups need, and the kit does not hold. */
  public List<String> missingKeys(Api api) throws Failure, InterruptedException {
    List<String> missing = new ArrayList<>();
    for (BackupTarget target : api.call(Operations.listBackupTargets()).items()) {
      Set<String> needed = new LinkedHashSet<>();
      needed.add(target.json().path("wrappedBy").asText(""));
      target.json().path("volumeKeys").forEach(it -> needed.add(it.asText()));
      needed.stream()
          .filter(it -> !it.isEmpty() && !holds(it))
          .forEach(it -> missing.add("%s (target %s)".formatted(it, target.name())));
    }
    return missing;
  }

  /** A key in Vault is named only by its version, so any access to Vault counts. */
  boolean holds(String wrappedBy) {
    if (wrappedBy.startsWith("vault:")) {
      return secrets.values().stream().anyMatch(it -> it.containsKey("vault-address"));
    }
    String id = wrappedBy.substring(wrappedBy.indexOf(':') + 1);
    return Stream.concat(
            Stream.of(clusterKey),
            secrets.values().stream().map(it -> it.getOrDefault(KEY_ENTRY, "")))
        .flatMap(it -> KeyLines.of(it).stream())
        .anyMatch(it -> KeyLines.id(it).equals(Optional.of(id)));
  }

  private static Map<String, String> secret(SecretSource source, String name)
      throws Failure, InterruptedException {
    Map<String, String> entries = new TreeMap<>(source.read(name));
    entries.keySet().removeIf(it -> !it.matches(ENTRY_NAMES));
    require(!entries.isEmpty(), "%s holds neither a key nor credentials", name);
    return entries;
  }

  /** Also reads a pipe, so that a kit can be stored encrypted. */
  public static RecoveryKit read(Path file) throws Failure {
    try (InputStream in = new FileInputStream(file.toFile())) {
      return parse(in.readNBytes(BYTES_MAX))
          .orElseThrow(() ->
              new Failure(
                  ExitCodes.FAILED,
                  file + " is not a complete recovery kit, or is from a newer release",
                  "Give a file that 'ashlar cluster recovery-kit' has written."));
    } catch (IOException failed) {
      throw new Failure(ExitCodes.FAILED, "cannot read " + failed.getMessage(), "Check the path.");
    }
  }

  static Optional<RecoveryKit> parse(byte[] file) {
    try {
      String text = TextFiles.decode(file);
      // A truncated document can still be valid, so a kit has YAML's end marker.
      return text.strip().endsWith("\n...")
          ? Optional.ofNullable(YAML.readValue(text, RecoveryKit.class))
          : Optional.empty();
    } catch (JsonProcessingException
        | IllegalArgumentException malformed) { // its message would quote keys
      return Optional.empty();
    }
  }

  public String toYaml() {
    return "# Ashlar recovery kit. It holds keys and credentials: keep it secret, outside the"
        + " cluster.\n"
        + serialized()
        + "...\n";
  }

  private String serialized() {
    try {
      return YAML.writeValueAsString(this);
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Never replaces another kit, which may have the only copy of a key. */
  public void write(Path file) throws Failure {
    KitFiles.create(file, toYaml());
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "RecoveryKit" + targets.keySet();
  }
}
