package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.Site.await;
import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reports speed beside rclone, the size of an increment, and the node's memory, for incompressible
 * volumes of each size.
 */
@Tag("server")
final class BackupBenchmark {
  private static final int WARM_UP_MIB = 256;

  @TempDir Path work;
  private Site site;

  @AfterEach
  void destroy() throws Exception {
    if (site != null) {
      site.destroy();
    }
  }

  static Stream<Integer> sizes() {
    return Stream.of(System.getProperty("ashlar.mebibytes", "1024").split(","))
        .map(Integer::valueOf);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void measure(int mebibytes) throws Exception {
    site = new Site(work, "bench", 1, "--disk-size", (mebibytes * 5 / 4 + 2048) + "M");
    site.startS3();
    site.target("bench", "--rate 0");
    round("warm-up", Math.min(WARM_UP_MIB, mebibytes));
    round("measured", mebibytes);
  }

  private void round(String name, int mebibytes) throws Exception {
    Path file = work.resolve("data");
    Site.shell("head -c %dM /dev/urandom >%s; sync %s", mebibytes, file, file);
    String checksum = Site.shell("cksum <%s", file);
    double upload = seconds(() -> site.s3.rclone("copyto " + file + " s3:rclone/data"));
    Files.delete(file);
    double download =
        seconds(() -> site.s3.rclone("copyto s3:rclone/data " + file + " && sync " + file));
    site.s3.rclone("purge s3:rclone");

    CsiVolume.create(site.cluster, name, (long) mebibytes * Site.MIB, 0, CsiVolume.BLOCK);
    CsiVolume volume = site.mount(name, CsiVolume.BLOCK, Map.of());
    site.onNode("dd if=%s of=%s bs=1M oflag=direct conv=fsync", file, volume.target("node1"));
    Files.delete(file);
    long before = memoryMib("VmRSS");
    double backup = backUp(name, name);
    long peak = memoryMib("VmHWM");
    site.onNode(
        "fio --name=change --filename=%s --rw=randwrite --bs=4k --direct=1 --refill_buffers"
            + " --end_fsync=1 --number_ios=%d",
        volume.target("node1"), mebibytes * 256 / 100);
    backUp(name, name + "-next");
    double share =
        100.0
            * site.get("/backups/" + name + "-next").path("uploadedBytes").asLong()
            / Site.MIB
            / mebibytes;
    volume.unmount("node1");
    volume.detach("node1");
    volume.delete();
    await(
        "the volume's space is free",
        () ->
            site.cluster.metric("node1", "ashlar_pool_free_bytes", "default").orElse(0)
                > (double) mebibytes * Site.MIB);

    double restore = job("/restores", Map.of("name", name + "-copy", "backup", name), "done");
    say(
        line(
            "backup: %s, %d MiB: full %.0f MiB/s (%.2f of rclone), restore %.0f MiB/s (%.2f of"
                + " rclone), 1 %% changed uploads %.2f %%",
            name,
            mebibytes,
            mebibytes / backup,
            upload / backup,
            mebibytes / restore,
            download / restore,
            share));
    say(
        line(
            "backup: node RSS %d MiB before, peak %d MiB after the backup, %d MiB after the"
                + " restore",
            before, peak, memoryMib("VmHWM")));
    assertThat(
            site.onNode(
                "dd if=%s bs=1M iflag=direct status=none | cksum",
                site.mount(name + "-copy", CsiVolume.BLOCK, Map.of()).target("node1")))
        .isEqualTo(checksum);
  }

  private double backUp(String volume, String name) throws Exception {
    return job(
        "/backups", Map.of("name", name, "target", "bench", "volumes", List.of(volume)), "ready");
  }

  private double job(String collection, Map<String, ?> request, String done) throws Exception {
    long start = System.nanoTime();
    JsonNode response = site.post(collection, request);
    String state;
    do {
      Thread.sleep(200);
      state = site.field(collection + "/" + request.get("name"), "state");
    } while (state.matches("pending|running|restoring")
        && System.nanoTime() - start < TimeUnit.MINUTES.toNanos(15));
    assertThat(state).as("%s", response).isEqualTo(done);
    return (System.nanoTime() - start) / 1e9;
  }

  private long memoryMib(String field) throws Exception {
    return Long.parseLong(
            Site.shell(
                "awk '/^%s/ {print $2}' /proc/%d/status", field, site.cluster.daemon("node1")))
        >> 10;
  }

  private static double seconds(Callable<?> action) throws Exception {
    long start = System.nanoTime();
    action.call();
    return (System.nanoTime() - start) / 1e9;
  }
}
