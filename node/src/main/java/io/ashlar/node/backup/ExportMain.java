package io.ashlar.node.backup;

import static io.ashlar.model.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Repository;
import io.ashlar.backup.internal.SecretFile;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import io.ashlar.seal.DataKey;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The work of {@code ashlar backup export}. The CLI has no S3 client, so it runs this with the
 * options that it has parsed; an option that was not given is empty.
 */
@Command(name = "ashlar backup-export")
final class ExportMain implements Callable<Integer> {
  private static final int EXIT_FAILED = 1;
  private static final int EXIT_USAGE = 2;
  private static final int EXIT_NOT_FOUND = 3;
  private static final int FILE_BYTES_MAX = 64 << 10;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  @Option(names = "--url", required = true)
  private String url;

  @Option(names = "--backup")
  private String backup = "";

  @Option(names = "--file")
  private String file = "";

  @Option(names = "--endpoint")
  private String endpoint = "";

  @Option(names = "--region")
  private String region = "";

  @Option(names = "--endpoint-ca")
  private String ca = "";

  @Option(names = "--virtual-hosted", arity = "1")
  private boolean virtualHosted;

  @Option(names = "--secret")
  private String secret = "";

  @Option(names = "--key-file")
  private String keyFile = "";

  @Spec private CommandSpec spec;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ExportMain()).execute(arguments));
  }

  @Override
  public Integer call() {
    try (ObjectStore store = DataMover.open(target())) {
      BackupExport export = new BackupExport(Repository.open(store), it -> note("warning: " + it));
      if (backup.isEmpty()) {
        list(export.list());
        return 0;
      }
      require(
          !file.equals("-") && !Files.exists(Path.of(file), LinkOption.NOFOLLOW_LINKS),
          "%s is not a new file: name one that does not exist",
          file);
      Optional<Manifest> found = export.select(backup);
      if (found.isEmpty()) {
        return fail(
            EXIT_NOT_FOUND,
            "%s has no backup '%s'. Give only the URL to list its backups.".formatted(url, backup));
      }
      write(export, found.get());
      return 0;
    } catch (IllegalArgumentException invalid) {
      return fail(EXIT_USAGE, invalid.getMessage());
    } catch (BackupException | KeyException failed) {
      return fail(EXIT_FAILED, failed.getMessage());
    } catch (IOException failed) {
      return fail(
          EXIT_FAILED,
          "cannot write %s: %s. Check the directory and its free space.".formatted(file, failed));
    }
  }

  private TargetAccess target() {
    require(
        url.matches("s3://[^/]+(/.*)?|file:///.*"),
        "invalid URL '%s': use s3://BUCKET/PREFIX or file:///PATH",
        url);
    TargetAccess.Builder target = TargetAccess.newBuilder().setUrl(url);
    if (url.startsWith("file:")) {
      return target.build();
    }
    require(
        !(endpoint + region).isEmpty(),
        "an S3 URL needs --endpoint, or the --region of an AWS bucket");
    require(endpoint.matches("(https?://[^/]+.*)?"), "invalid --endpoint: use https://HOST[:PORT]");
    Map<String, String> credentials =
        secret.isEmpty() ? System.getenv() : SecretFile.parse(read(secret));
    target
        .setEndpoint(endpoint)
        .setRegion(region.isEmpty() ? "us-east-1" : region)
        .setCa(ca.isEmpty() ? "" : new String(read(ca), UTF_8))
        .setVirtualHosted(virtualHosted)
        .setAccessKeyId(credentials.getOrDefault("AWS_ACCESS_KEY_ID", "").strip())
        .setSecretAccessKey(credentials.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip())
        .setSessionToken(credentials.getOrDefault("AWS_SESSION_TOKEN", "").strip());
    require(
        !target.getAccessKeyId().isEmpty() && !target.getSecretAccessKey().isEmpty(),
        "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are needed, in the environment or in the file"
            + " that --secret names");
    return target.build();
  }

  /** Also reads a pipe, so that a key need not be on a disk. */
  private static byte[] read(String name) {
    try (InputStream in = new FileInputStream(name)) {
      byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
      require(content.length <= FILE_BYTES_MAX, "%s is larger than 64 KiB", name);
      return content;
    } catch (IOException failed) {
      throw new IllegalArgumentException("cannot read " + failed.getMessage(), failed);
    }
  }

  private DataKey unwrap(WrappedKey wrapped) {
    require(
        !keyFile.isEmpty(),
        "the backup is encrypted: give the wrapping key %s with --key-file",
        wrapped.wrappedBy());
    Map<String, String> entries = SecretFile.parse(read(keyFile));
    require(
        entries.containsKey("encryption-key")
            || entries.keySet().stream().anyMatch(it -> it.startsWith("vault-")),
        "%s holds no key: expected Base64 keys, one a line, or the entry encryption-key",
        keyFile);
    return Keyring.of(entries, Optional.empty()).unwrap(wrapped);
  }

  private void write(BackupExport export, Manifest found) throws IOException {
    Optional<DataKey> key = found.volume().key().map(this::unwrap);
    Meter meter = new Meter(0);
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleWithFixedDelay(
              () ->
                  note(
                      "exporting: %d of %d MiB"
                          .formatted(meter.doneBytes() >> 20, meter.totalBytes() >> 20)),
              PROGRESS_INTERVAL.toSeconds(),
              PROGRESS_INTERVAL.toSeconds(),
              TimeUnit.SECONDS);
      export.write(found, key, Path.of(file), meter);
    }
    spec.commandLine()
        .getOut()
        .println(
            printable(
                "backup %s of volume %s, made at %s, is exported to %s"
                    .formatted(found.name(), found.volume().name(), created(found), file)));
  }

  private void list(List<Manifest> backups) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("ID", "NAME", "VOLUME", "CLAIM", "CREATED"));
    for (Manifest it : backups) {
      String claim = BackupExport.claim(it);
      rows.add(
          List.of(
              it.id(), it.name(), it.volume().name(), claim.isEmpty() ? "-" : claim, created(it)));
    }
    String format =
        IntStream.range(0, rows.getFirst().size())
            .mapToObj(
                column ->
                    "%-"
                        + rows.stream().mapToInt(it -> it.get(column).length()).max().orElseThrow()
                        + "s")
            .collect(Collectors.joining("  "));
    rows.forEach(
        row ->
            spec.commandLine()
                .getOut()
                .println(printable(format.formatted(row.toArray()).strip())));
  }

  private static String created(Manifest backup) {
    return Instant.ofEpochMilli(backup.snapshot().createdMillis())
        .truncatedTo(ChronoUnit.SECONDS)
        .toString();
  }

  private int fail(int code, String message) {
    note("ashlar: " + message);
    return code;
  }

  private void note(String line) {
    spec.commandLine().getErr().println(printable(line));
  }

  /** Names come from the bucket. */
  private static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }
}
