package io.ashlar.protocol;

/**
 * The work that waits at a coordinator, and that an eviction might let proceed.
 *
 * @param writes requests that need as many replicas as the failure mode requires
 * @param reads requests that need only the leases: reads, and an attachment's takeover
 * @param upkeep work that no application waits for, such as a close
 */
public record Demand(boolean writes, boolean reads, boolean upkeep) {
  public static final Demand NONE = new Demand(false, false, false);

  public boolean any() {
    return writes || reads || upkeep;
  }
}
