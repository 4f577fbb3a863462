package io.ashlar.sanity.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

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

  /** Mounts the volumes NAME-data and NAME-wal in the unpacked server image. */
  Postgres(Site site, Path root, String name, Map<String, String> key) throws Exception {
    this.site = site;
    this.root = root;
    site.onNode("mount --rbind /dev %s/dev; rm -f %s/tmp/.s.PGSQL*", root, root);
    for (String part : List.of("data", "wal")) {
      Path target = site.mount(name + "-" + part, CsiVolume.EXT4, key).target("node1");
      site.onNode(
          "chown 999:999 %s; mount --bind %s %s",
          target, target, Files.createDirectories(root.resolve(part)));
    }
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
    run("pgbench -n -c 2 -R 100 -T 900 >/dev/null 2>&1 &");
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
    assertThat(transactions()).isGreaterThanOrEqualTo(transactions);
    assertThat(run("psql -Atc '" + BALANCED + "'")).isEqualTo("1");
    run("pg_ctl stop -s -w -t 120 -m fast");
    run("pg_checksums --check");
  }
}
