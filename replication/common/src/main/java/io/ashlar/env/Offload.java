package io.ashlar.env;

/** A disk's own thread, for copies that would delay the store loop. */
public interface Offload {
  /**
   * Runs {@code work} there, one after the other in the order of the calls, then {@code done} on
   * the loop; neither inside this call.
   */
  void beside(Runnable work, Runnable done);
}
