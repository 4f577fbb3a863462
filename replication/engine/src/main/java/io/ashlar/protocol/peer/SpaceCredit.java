package io.ashlar.protocol.peer;

/**
 * Credit-based flow control: the blocks that a member has reserved for this connection (I18). Lease
 * renewals double as requests for more. Loop thread only.
 */
public final class SpaceCredit {

  private final Lease lease;
  private long granted;
  private long spent;

  /** The write that waits for credit, compared by identity. */
  private Object waiter;

  private int renewalsToWait;

  SpaceCredit(Lease lease) {
    this.lease = lease;
  }

  public long availableBlocks() {
    return granted - spent;
  }

  public long spentBlocks() {
    return spent;
  }

  public void spend(int blocks) {
    spent += blocks;
  }

  void granted(long total) {
    granted = Math.max(granted, total);
  }

  /** Requests more credit for a write. A renewal that is already in flight does not count. */
  public void requestFor(Object write) {
    if (waiter != write) {
      waiter = write;
      renewalsToWait = lease.renewing() ? 2 : 1;
      lease.renewEarly();
    }
  }

  /** Whether the member has responded since {@link #requestFor}, so that a shortage is final. */
  public boolean isFinalFor(Object write) {
    return waiter == write && renewalsToWait == 0;
  }

  void renewed() {
    if (renewalsToWait > 0 && --renewalsToWait > 0) {
      lease.renewEarly();
    }
  }

  void reset() {
    granted = 0;
    spent = 0;
    waiter = null;
    renewalsToWait = 0;
  }
}
