package io.ashlar.env;

/** A thread beside the loop, for work that would keep the loop from everybody else. */
public interface Offload {
  /**
   * Runs {@code work} there, one after the other in the order of the calls, then {@code done} on
   * the loop; neither inside this call.
   */
  void beside(Runnable work, Runnable done);
}
