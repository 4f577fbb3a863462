package io.ashlar.controller.platform;

/** How the eviction webhook answers a controller that tests whether it is reachable. */
public final class EvictionProbes {
  /** Ends the name of the pod, which does not exist. */
  public static final String SUFFIX = "-webhook-probe";

  /** Precondition Failed, which the API server never gives for an eviction. */
  public static final int STATUS = 412;

  private EvictionProbes() {}
}
