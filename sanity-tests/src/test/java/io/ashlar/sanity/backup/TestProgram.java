package io.ashlar.sanity.backup;

import static io.ashlar.sanity.fixture.Checkout.locate;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A third-party program without the caller's environment, update checks or telemetry. */
public final class TestProgram implements AutoCloseable {
  public static final String AZURE_KEY = "dGVzdC1zZWNyZXQ=";
  private static final List<String> ENVIRONMENT =
      List.of(
          "MINIO_UPDATE=off",
          "MINIO_CALLHOME_ENABLE=off",
          "MINIO_BROWSER=off",
          "MC_UPDATE=off",
          "CHECKPOINT_DISABLE=1",
          "APPLICATION_INSIGHTS_NO_STATSBEAT=true",
          "AWS_EC2_METADATA_DISABLED=true",
          // For a database driver in Vault, which would look for a cloud and a session bus.
          "SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true",
          "DBUS_SESSION_BUS_ADDRESS=/dev/null");

  private final List<String> shell = new ArrayList<>();
  private final Path home;
  private Process server;

  /**
   * @param enter a command that enters a network namespace; empty on loopback
   * @param installer a script of deploy/dev/lib that prints the program's directory
   */
  public TestProgram(List<String> enter, Path home, String installer, String... variables)
      throws Exception {
    this.home = Files.createDirectories(home);
    Path bin = locate("deploy/dev/lib/" + installer);
    shell.addAll(enter);
    shell.addAll(
        List.of(
            "env",
            "-i",
            "-C",
            home.toString(),
            "HOME=" + home,
            "PATH=" + bin + ":" + System.getenv("PATH")));
    shell.addAll(ENVIRONMENT);
    shell.addAll(List.of(variables));
  }

  /** Has the bucket "backups" with Object Lock, and is {@code minio} to mc. */
  public static TestProgram minio(List<String> enter, Path home, String address) throws Exception {
    return new TestProgram(
            enter,
            home,
            "conda-tools minio",
            "MINIO_ROOT_USER=test",
            "MINIO_ROOT_PASSWORD=test-secret",
            "MINIO_KMS_SECRET_KEY=test-key:" + "A".repeat(43) + "=",
            "MC_HOST_minio=http://test:test-secret@" + address)
        .serve("minio server data --address " + address, "mc mb -p --with-lock minio/backups");
  }

  /** Has the account "test", with the container "backups". */
  public static TestProgram azurite(List<String> enter, Path home, String host, int port)
      throws Exception {
    return new TestProgram(enter, home, "azurite", "AZURITE_ACCOUNTS=test:" + AZURE_KEY)
        .serve(
            "azurite-blob --disableTelemetry --silent --inMemoryPersistence --skipApiVersionCheck --blobHost %s --blobPort %d"
                .formatted(host, port),
            "%s/rclone -q --retries 1 --low-level-retries 1 mkdir :azureblob:backups --azureblob-account test --azureblob-key %s --azureblob-endpoint http://%s:%d/test"
                .formatted(locate("deploy/dev/lib/s3-tools"), AZURE_KEY, host, port));
  }

  /** Starts the server, and repeats the set-up until it succeeds. */
  public TestProgram serve(String command, String setUp) throws Exception {
    server =
        new ProcessBuilder(command("exec " + command))
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile())
            .start();
    try {
      await(
          command,
          () -> {
            assertThat(server.isAlive()).as("%s", Files.readString(home.resolve("log"))).isTrue();
            run("%s", setUp);
            return true;
          });
    } catch (AssertionError failed) {
      close();
      throw failed;
    }
    return this;
  }

  public String run(String format, Object... values) throws Exception {
    return Commands.run(120, command(format.formatted(values)));
  }

  private List<String> command(String script) {
    return Stream.concat(shell.stream(), Stream.of("sh", "-ec", script)).toList();
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
