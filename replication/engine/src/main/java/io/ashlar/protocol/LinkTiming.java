package io.ashlar.protocol;

import io.ashlar.model.Member;

/**
 * The latency of one member, as its coordinator sees it.
 *
 * @param requests reads, writes and syncs that were answered; cumulative, like their time
 * @param roundTripNanos the shorter of the last two heartbeats; 0 without a valid lease
 */
public record LinkTiming(Member member, long requests, long requestNanos, long roundTripNanos) {}
