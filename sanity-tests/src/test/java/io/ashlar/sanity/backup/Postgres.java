package io.ashlar.sanity.backup;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Checkout.shell;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A PostgreSQL server on node1, with its tables and its log on two volumes. */
final class Postgres {
  private static final String BALANCED =
      """
      select count(distinct s) from (select sum(abalance) s from pgbench_accounts
        union all select sum(bbalance) from pgbench_branches
        union all select sum(tbalance) from pgbench_tellers
        union all select sum(delta) from pgbench_history) sums
      """;

  private final Site site;
  private final Path root;
  private final List<CsiVolume> volumes = new ArrayList<>();

  /** Mounts the volumes NAME-data and NAME-wal in the unpacked server image. */
  Postgres(Site site, Path root, String name, Map<String, String> key) throws Exception {
    this.site = site;
    this.root = root;
    site.onNode(
        "mountpoint -q %1$s/dev || mount --rbind /dev %1$s/dev; rm -f %1$s/tmp/.s.PGSQL*", root);
    for (String part : List.of("data", "wal")) {
      volumes.add(site.mount(name + "-" + part, CsiVolume.EXT4, key));
      Path target = volumes.getLast().target("node1");
      site.onNode(
          "chown 999:999 %s; mount --bind %s %s",
          target, target, Files.createDirectories(root.resolve(part)));
    }
  }

  /** Returns the root of the server's image, which is built once for each clean build. */
  static Path unpack(Path work) throws Exception {
    Path root = Files.createDirectory(work.resolve("postgres"));
    shell(
        """
        cd %s; image=target/postgres.tar; script=sanity-tests/kubernetes/lib/postgres-image
        [ $image -nt $script ] || { $script $image.new; mv $image.new $image; }
        deploy/dev/lib/unpack-image $image %s
        """,
        TOP, root);
    return root;
  }

  private String run(String command) throws Exception {
    return site.onNode(
        "chroot --userspec=999:999 %s /usr/bin/env HOME=/tmp PATH=/pg:/usr/bin PGHOST=/tmp"
            + " PGUSER=postgres PGDATA=/data/pg %s",
        root, command);
  }

  void createAndLoad() throws Exception {
    run("initdb --data-checksums --auth=trust --username=postgres --locale=C --waldir=/wal/pg");
    start();
    run("pgbench -i -q -s 1");
    load();
  }

  private void load() throws Exception {
    run("pgbench -n -c 2 -R 100 -T 900 >" + root + "/load.log 2>&1 &");
  }

  /** Recovers from the crash that ended the last run, and continues the load. */
  void resume(long transactions) throws Exception {
    start();
    assertHas(transactions);
    load();
  }

  /**
   * Kills the server amid the load, and detaches its volumes.
   *
   * @return the transactions that the load saw committed
   */
  long crashAndDetach() throws Exception {
    run("pg_ctl stop -s -w -t 120 -m immediate");
    Pattern processed = Pattern.compile("actually processed: ([0-9]+)");
    Path log = root.resolve("load.log");
    await("the load has ended", () -> processed.matcher(Files.readString(log)).find());
    site.onNode("umount %1$s/data %1$s/wal", root);
    for (CsiVolume volume : volumes) {
      volume.unmount("node1");
      volume.detach("node1");
    }
    return Long.parseLong(
        processed.matcher(Files.readString(log)).results().findFirst().orElseThrow().group(1));
  }

  private void assertHas(long transactions) throws Exception {
    assertThat(transactions()).isGreaterThanOrEqualTo(transactions);
    assertThat(run("psql -Atc '" + BALANCED + "'")).isEqualTo("1");
  }

  private void start() throws Exception {
    site.onNode("rm -f %s/data/pg/postmaster.pid", root); // of the lost machine
    run(
        "pg_ctl start -s -w -t 120 -l /tmp/log -o '-c listen_addresses= -k /tmp -c"
            + " shared_buffers=2MB'");
  }

  long transactions() throws Exception {
    return Long.parseLong(run("psql -Atc 'select count(*) from pgbench_history'"));
  }

  void assertRecoversWith(long transactions) throws Exception {
    start();
    assertHas(transactions);
    run("pg_ctl stop -s -w -t 120 -m fast");
    run("pg_checksums --check");
  }
}
