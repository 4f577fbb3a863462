package io.ashlar.controller.metadata.etcd;

import static io.ashlar.controller.metadata.etcd.Keyspace.LEADER;
import static io.ashlar.controller.metadata.etcd.Keyspace.bytes;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.LeaderElection;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link LeaderElection} by a key that lives as long as its maker's lease. Every candidate has a
 * lease and tries to make the key, once a second. A leader whose lease was not renewed for {@link
 * #RENEW} stops leading before {@link #LEASE} lets another one begin.
 */
public final class EtcdElection implements LeaderElection {
  private static final Logger log = LoggerFactory.getLogger(EtcdElection.class);

  /** A leader that ends in order gives the lease up; this is waited for after one that died. */
  private static final Duration LEASE = Duration.ofSeconds(8);

  private static final Duration RENEW = Duration.ofSeconds(4);
  private static final Duration ANSWER = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Client client;
  private final String name;

  /**
   * @param name of this controller, its own among those that are alive
   */
  public EtcdElection(Client client, String name) {
    this.client = client;
    this.name = name;
  }

  @Override
  public Candidacy stand(Candidate candidate) {
    Standing standing = new Standing(candidate);
    standing.thread.start();
    return standing;
  }

  /** All but {@link #close} runs on its own thread. */
  private final class Standing implements Candidacy {
    private final Candidate candidate;
    private final Thread thread = Thread.ofVirtual().name("election").unstarted(this::run);
    private final CountDownLatch closed = new CountDownLatch(1);
    private long lease;
    private long renewedNanos;
    private boolean leading;

    Standing(Candidate candidate) {
      this.candidate = candidate;
    }

    private void run() {
      try {
        do {
          round();
        } while (!closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
      } catch (InterruptedException nobodyDoes) {
        Thread.currentThread().interrupt();
      }
      depose();
      if (lease != 0) {
        giveUp();
      }
    }

    private void round() {
      long askedNanos = System.nanoTime();
      try {
        renew();
        renewedNanos = askedNanos;
        if (!leading && isOurs()) {
          elect();
        }
      } catch (StoreException away) {
        log.info("election waits reason={}", away.getMessage());
        if (away.getCause() instanceof EtcdException told
            && told.getErrorCode() == ErrorCode.NOT_FOUND) {
          lease = 0;
          depose();
        }
      }
      if (System.nanoTime() - renewedNanos > RENEW.toNanos()) {
        depose();
      }
    }

    private void renew() {
      if (lease == 0) {
        lease = ask(client.getLeaseClient().grant(LEASE.toSeconds())).getID();
      } else {
        var _ = ask(client.getLeaseClient().keepAliveOnce(lease));
      }
    }

    /** Makes the key if there is none; it may also be there from a round whose answer was lost. */
    private boolean isOurs() {
      TxnResponse answer =
          ask(
              client
                  .getKVClient()
                  .txn()
                  .If(new Cmp(LEADER, Cmp.Op.EQUAL, CmpTarget.version(0)))
                  .Then(Op.put(LEADER, bytes(name), PutOption.builder().withLeaseId(lease).build()))
                  .Else(Op.get(LEADER, GetOption.DEFAULT))
                  .commit());
      return answer.isSucceeded()
          || answer.getGetResponses().getFirst().getKvs().getFirst().getLease() == lease;
    }

    private void elect() {
      leading = true;
      try {
        candidate.elected();
        log.info("leader self={}", name);
      } catch (RuntimeException failed) {
        log.warn("elected, but cannot lead", failed);
        leading = false;
      }
    }

    private void depose() {
      if (leading) {
        leading = false;
        candidate.deposed();
      }
    }

    private void giveUp() {
      try {
        var _ = ask(client.getLeaseClient().revoke(lease));
      } catch (StoreException away) {
        log.info("the lease runs out by itself reason={}", away.getMessage());
      }
    }

    private static <T> T ask(CompletableFuture<T> answer) {
      return EtcdClients.await("electing a leader", answer, ANSWER);
    }

    @Override
    public void close() {
      closed.countDown();
      try {
        thread.join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
