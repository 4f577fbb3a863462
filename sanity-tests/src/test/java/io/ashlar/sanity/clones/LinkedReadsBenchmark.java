package io.ashlar.sanity.clones;

import static io.ashlar.sanity.clones.CloneCluster.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads through one link and through the most, beside the same blocks of the source itself. */
@Tag("server")
final class LinkedReadsBenchmark {
  private static final int LINKS_MAX = 4;
  private static final int SECONDS = Integer.getInteger("bench.seconds", 1);
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);
  private static final List<String> LOADS =
      List.of(
          "--rw=randread --iodepth=1",
          "--rw=randread --iodepth=32",
          "--rw=read --bs=1M --iodepth=4");

  @TempDir Path work;
  private CloneCluster cluster;

  @Test
  void readsThroughLinks() throws Exception {
    try (CloneCluster started = new CloneCluster(DevCluster.up(TOP, work.resolve("c"), 1))) {
      cluster = started;
      List<CsiVolume> chain =
          new ArrayList<>(List.of(mounted(cluster.create("plain", 400 << 20, 0))));
      fio(chain.getFirst(), "--rw=write --bs=1M --iodepth=4");
      for (int links = 1; links <= LINKS_MAX; links++) {
        chain.add(mounted(cluster.linkedClone("linked" + links, chain.getLast())));
        fio(chain.getLast(), "--rw=randwrite --bs=64k --io_size=4M --randrepeat=0");
        assertThat(cluster.get("/volumes/linked" + links).has("link")).isTrue();
      }
      for (CsiVolume volume : chain) {
        fio(
            volume,
            "--rw=randread --bssplit=4k/98:1M/2 --iodepth=8 --time_based --runtime=3"); // warm-up
      }
      for (String load : LOADS) {
        compare(chain, load);
      }
    }
  }

  private static CsiVolume mounted(CsiVolume volume) throws Exception {
    volume.attach("node1");
    volume.mount("node1");
    return volume;
  }

  private void compare(List<CsiVolume> chain, String load) throws Exception {
    String timed = load + " --time_based --norandommap --runtime=" + SECONDS;
    List<Double> plain = new ArrayList<>();
    List<Double> one = new ArrayList<>();
    List<Double> most = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      plain.add(fio(chain.getFirst(), timed));
      one.add(fio(chain.get(1), timed) / plain.getLast());
      most.add(fio(chain.getLast(), timed) / plain.getLast());
    }
    System.out.printf(
        "linked reads: %s: %.0f IOPS; one link %.2f, target 0.90; %d links %.2f, target 0.70%n",
        load, median(plain), median(one), LINKS_MAX, median(most));
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  /** Returns the read IOPS. */
  private double fio(CsiVolume volume, String arguments) throws Exception {
    Path output = work.resolve("fio.json");
    cluster
        .machines()
        .exec(
            "node1",
            "fio --name=bench --output-format=json --output=%s --ioengine=libaio --direct=1 --filename=%s %s"
                .formatted(output, volume.target("node1"), arguments)
                .split(" "));
    return new ObjectMapper().readTree(output.toFile()).at("/jobs/0/read/iops").asDouble();
  }
}
