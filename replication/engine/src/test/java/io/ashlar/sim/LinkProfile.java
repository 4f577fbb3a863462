package io.ashlar.sim;

/** A class of network. All connections of a node share its rate, so load makes a queue. */
enum LinkProfile {
  TEN_GIGABIT(1_200, 30),
  GIGABIT(117, 150),
  ACROSS_ZONES(600, 1_000),
  ACROSS_REGIONS(117, 20_000);

  private final long megabytesPerSecond;
  private final long oneWayMicros;

  LinkProfile(long megabytesPerSecond, long oneWayMicros) {
    this.megabytesPerSecond = megabytesPerSecond;
    this.oneWayMicros = oneWayMicros;
  }

  static LinkProfile draw(SimRng rng) {
    return values()[rng.nextInt(values().length)];
  }

  /** Queues a frame at its sender's interface, and returns the time until it arrives. */
  long transmit(ServiceQueue sender, long now, long bytes) {
    return sender.serve(now, bytes * 1_000 / megabytesPerSecond) + oneWayMicros * 1_000;
  }
}
