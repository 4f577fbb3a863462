package io.ashlar.sanity.bench;

import io.ashlar.sanity.cluster.CsiVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One cell on one subject, set up and ready to be measured repeatedly. */
interface Trial {
  Sample run(int seconds) throws IOException, InterruptedException;

  static Trial prepare(Testbed testbed, Cell cell, Subject subject)
      throws IOException, InterruptedException {
    return switch (cell) {
      case READ_1 -> fio(testbed, subject, Workload.RANDOM_READ_1, List.of());
      case READ_32 -> fio(testbed, subject, Workload.RANDOM_READ_32, List.of());
      case WRITE_1 -> fio(testbed, subject, Workload.RANDOM_WRITE_1, List.of());
      case WRITE_32 -> fio(testbed, subject, Workload.RANDOM_WRITE_32, List.of());
      case SYNC_1 -> fio(testbed, subject, Workload.RANDOM_WRITE_1, flushEachWrite(subject));
      case SYNC_32 -> fio(testbed, subject, Workload.RANDOM_WRITE_32, List.of("--sync=dsync"));
      case DSYNC_1 -> fio(testbed, subject, Workload.RANDOM_WRITE_1, List.of("--sync=dsync"));
      case APPEND -> append(testbed, testbed.fileOn(CsiVolume.EXT4, subject));
      case APPEND_XFS -> append(testbed, testbed.fileOn(CsiVolume.XFS, subject));
      case SYNC_BESIDE_WRITES -> besideWrites(testbed, subject);
      case READ_BESIDE_SYNC -> besideCommits(testbed, subject);
      case LARGE_READ -> scan(testbed.sequential(subject), testbed.sizeBytes());
      case LARGE_WRITE -> fio(testbed, subject, Workload.SEQUENTIAL_WRITE, List.of());
      case NEIGHBOUR -> besideNeighbour(testbed, subject);
      case PGBENCH_1 -> pgbench(testbed.database(subject), 1);
      case PGBENCH_8 -> pgbench(testbed.database(subject), 8);
      case WIDE_READ -> testbed.large(subject).beyondMapCache(Workload.RANDOM_READ_32);
      case WIDE_WRITE -> testbed.large(subject).beyondMapCache(Workload.RANDOM_WRITE_32);
      case AGED_SCAN -> testbed.large(subject).agedScan();
      case IDLE_SCAN -> testbed.large(subject).idleScan();
      case REBUILD -> testbed.large(subject).rebuild();
      case RANDOM_REBUILD -> testbed.large(subject).randomRebuild();
      case LINKED_READ -> testbed.links(subject).readsThrough(1);
      case CHAIN_READ -> testbed.links(subject).readsThrough(4);
      case FULL_WRITE ->
          subject.isVolume()
              ? testbed.large(subject).nearlyFull()
              : prepare(testbed, Cell.WRITE_32, subject);
      case AGED_READ_1 -> aged(testbed, subject, Workload.RANDOM_READ_1, List.of());
      case AGED_READ_32 -> aged(testbed, subject, Workload.RANDOM_READ_32, List.of());
      case AGED_SYNC_1 -> aged(testbed, subject, Workload.RANDOM_WRITE_1, flushEachWrite(subject));
      case AGED_SYNC_32 ->
          aged(testbed, subject, Workload.RANDOM_WRITE_32, List.of("--sync=dsync"));
      case POOL_READ -> testbed.costs(subject).busiestPoolThread(Workload.RANDOM_READ_32);
      case POOL_WRITE -> testbed.costs(subject).busiestPoolThread(Workload.RANDOM_WRITE_32);
      case POOL_LARGE_WRITE -> testbed.costs(subject).busiestPoolThread(Workload.SEQUENTIAL_WRITE);
      case VOLUME_WRITE -> testbed.costs(subject).busiestLoop(Workload.RANDOM_WRITE_32);
      case VOLUME_LARGE_WRITE -> testbed.costs(subject).busiestLoop(Workload.SEQUENTIAL_WRITE);
      case COMMIT_CPU -> testbed.costs(subject).daemonsPerCommit();
      case WRITE_CPU -> testbed.costs(subject).daemonsPerRequest(Workload.RANDOM_WRITE_32);
      case READ_CPU -> testbed.costs(subject).daemonsPerRequest(Workload.RANDOM_READ_32);
      case LARGE_WRITE_CPU -> testbed.costs(subject).daemonsPerRequest(Workload.SEQUENTIAL_WRITE);
      case COMMIT_SYNCS -> testbed.costs(subject).syncsPerCommit();
      case COMMIT_BYTES -> testbed.costs(subject).bytesPerCommit("none");
      case COMMIT_BYTES_LZ4 -> testbed.costs(subject).bytesPerCommit("lz4");
      case ZONE_READS -> testbed.costs(subject).readsAcrossZones();
      case AGED_REBUILD, AGED_BACKUP, AGED_CATCH_UP, AGED_INCREMENT ->
          testbed.aged(subject).reads(cell);
      case DISCARD -> testbed.costs(subject).discarded();
      default ->
          cell.isGap()
              ? testbed.gaps(subject).prepare(cell)
              : testbed.neighbours(subject).prepare(cell);
    };
  }

  private static List<String> flushEachWrite(Subject subject) {
    return switch (subject.product) {
      case RAW, ASHLAR, RELEASE -> List.of("--ioengine=psync", "--fdatasync=1");
      case QEMU -> List.of("--fsync=1");
      case CEPH -> List.of(); // without the client cache, every write is durable
    };
  }

  private static Trial fio(
      Testbed testbed, Subject subject, Workload workload, List<String> options)
      throws IOException, InterruptedException {
    Target target = testbed.target(subject);
    return seconds -> Bench.measure(workload, target, testbed.sizeBytes(), seconds, options);
  }

  private static Trial aged(
      Testbed testbed, Subject subject, Workload workload, List<String> options)
      throws IOException, InterruptedException {
    Target target = testbed.agedVolume(subject);
    return seconds -> Bench.measure(workload, target, AgedVolume.bytes(testbed), seconds, options);
  }

  private static Trial scan(Target target, long bytes) {
    return seconds -> Bench.measure(Workload.SEQUENTIAL_READ, target, bytes, seconds, List.of());
  }

  /** The neighbour is a second fio job. The ramp time lets fair scheduling converge. */
  private static Trial besideNeighbour(Testbed testbed, Subject subject)
      throws IOException, InterruptedException {
    List<String> options =
        new ArrayList<>(List.of("--ramp_time=2", "--exitall", "--name=neighbour"));
    options.addAll(testbed.neighbour(subject).engine());
    options.addAll(
        List.of(
            "--direct=1",
            "--rw=randwrite",
            "--bs=4k",
            "--iodepth=64",
            "--norandommap",
            "--time_based",
            "--runtime=1h"));
    Trial both = fio(testbed, subject, Workload.RANDOM_READ_1, options);
    return seconds -> both.run(seconds).withoutCpu();
  }

  /** Each measurement grows a new file. */
  private static Trial append(Testbed testbed, Target file) {
    List<String> options =
        List.of(
            "--ioengine=psync",
            "--direct=0",
            "--rw=write",
            "--fsync=1",
            "--fallocate=none",
            "--create_on_open=1",
            "--unlink=1");
    return seconds ->
        Bench.measure(Workload.RANDOM_WRITE_1, file, testbed.sizeBytes(), seconds, options);
  }

  private static Trial besideCommits(Testbed testbed, Subject subject)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(List.of("--exitall", "--name=commits"));
    options.addAll(testbed.target(subject).engine());
    options.addAll(flushEachWrite(subject));
    options.addAll(
        List.of(
            "--direct=1",
            "--rw=randwrite",
            "--bs=4k",
            "--norandommap",
            "--time_based",
            "--runtime=1h"));
    Trial both = fio(testbed, subject, Workload.RANDOM_READ_1, options);
    return seconds -> both.run(seconds).withoutCpu();
  }

  private static Trial besideWrites(Testbed testbed, Subject subject)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(flushEachWrite(subject));
    options.addAll(List.of("--exitall", "--name=writes"));
    options.addAll(testbed.target(subject).engine());
    options.addAll(
        List.of(
            "--direct=1",
            "--rw=randwrite",
            "--bs=4k",
            "--iodepth=64",
            "--rate_iops=1000",
            "--rate_process=poisson",
            "--norandommap",
            "--time_based",
            "--runtime=1h"));
    Trial both = fio(testbed, subject, Workload.RANDOM_WRITE_1, options);
    return seconds -> both.run(seconds).withoutCpu();
  }

  private static Trial pgbench(Pgbench database, int clients) {
    return seconds -> database.measure(clients, seconds);
  }
}
