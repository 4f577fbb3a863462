package io.ashlar.sanity.guest;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.fixture.Checkout;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** PostgreSQL under pgbench on a guest's volume, with a count of commits that the host keeps. */
final class GuestDatabase {
  private static final String CHECK =
      """
      select (select count(*) from commits),
        (select sum(abalance) from pgbench_accounts) = (select sum(bbalance) from pgbench_branches)
      """;

  private final Path root;
  private Guest guest;
  private long acknowledged;

  /** Call before the guests boot. */
  GuestDatabase(TestCluster cluster) throws IOException, InterruptedException {
    root = Files.createDirectories(cluster.folder(GuestNode.PROGRAMS).resolve("postgres"));
    Checkout.shell(
        "cd %s; sanity-tests/kubernetes/lib/postgres-image %2$s.tar; deploy/dev/lib/unpack-image"
            + " %2$s.tar %2$s",
        TOP, root);
  }

  /** Creates the database, or recovers it. */
  void start(Guest on, Path mount) throws IOException, InterruptedException {
    guest = on;
    guest.run(
        """
        mkdir -p $1/data $1/tmp; chmod 1777 $1/tmp /dev/shm
        mount --rbind /dev $1/dev; mount --bind $2 $1/data; chown 999:999 $1/data
        """,
        root,
        mount);
    run(
        """
        [ -e /data/pg ] || { new=1; initdb -D /data/pg --data-checksums --auth=trust --username=postgres --locale=C; }
        rm -f /data/pg/postmaster.pid
        postgres -D /data/pg -k /tmp -c listen_addresses= -c shared_buffers=16MB -c max_wal_size=64MB \
        -c min_wal_size=32MB >/tmp/server.log 2>&1 &
        until psql -c 'select 1' >/dev/null 2>&1; do kill -0 $!; sleep 0.5; done
        [ -z "$new" ] || { pgbench -i -q; psql -c 'create table commits (id bigint primary key)'; }
        pgbench -n -c 4 -R 20 -T 86400 >/tmp/pgbench.log 2>&1 &
        echo $! >/tmp/pgbench.pid
        """);
  }

  /** Fails if an acknowledged commit is missing, the balances differ, or the load has ended. */
  void verifyAndCommit() throws IOException, InterruptedException {
    assertThat(run("psql -Atc \"" + CHECK + "\"")).isEqualTo(acknowledged + "|t");
    for (int commit = 0; commit < 3; commit++) {
      run("psql -c 'insert into commits values (%d)'".formatted(acknowledged));
      acknowledged++;
    }
    assertThat(run("cat /tmp/pgbench.log; kill -0 $(cat /tmp/pgbench.pid)"))
        .doesNotContain("abort");
  }

  long acknowledged() {
    return acknowledged;
  }

  private String run(String script) throws IOException, InterruptedException {
    return guest.run(
        "chroot --userspec=999:999 $1 /usr/bin/env HOME=/tmp PATH=/pg:/usr/bin:/bin PGHOST=/tmp"
            + " PGUSER=postgres sh -ec \"$2\"",
        root,
        script);
  }
}
