package io.ashlar.sim;

/** What happened in a run or in many: the proof that the faults were really there. */
public final class SimSummary {
  long seeds;
  long reads;
  long writes;
  long flushes;
  long noSpace;
  long crashes;
  long powerLosses;
  long brokenDisks;
  long pauses;
  long slowDisks;
  long partitions;
  long storeOutages;
  long failovers;
  long grayFaults;
  long linkFailovers;
  long longestOutageNanos;
  long forwarded;
  long handovers;
  long fencedAlone;
  long snapshots;
  long clones;
  long moves;
  long shardMoves;
  long abortedShardMoves;
  long killedShardMoves;
  long promotions;
  long rollbacks;
  long removals;
  long slowRemovals;
  long joins;
  long joinsGivenUp;
  long resyncExtents;
  long converged;
  long repaired;
  long readsOverlappingWrites;
  long uncertainSwaps;
  long resets;
  long duplicates;
  long bitRot;
  long forged;
  long unreadable;
  long reconnects;
  long resent;
  long partialWrites;
  long blackouts;
  long commitBlackouts;
  long powerCuts;
  long darkInUse;
  long waitsStopped;
  long adoptions;
  long reversions;
  long lostCaches;
  long divergences;
  long failedInUse;
  long switchedOff;
  long restoredStores;
  long rottenEnds;

  /** The same, known as damaged by a batch that was written at rest. */
  long vouchedEnds;

  /** Reads of neighbours of which no copy had both. */
  long rottenAcross;

  long rottenSnapshots;

  /** Of which no copy was good any more. */
  long lostBlocks;

  /** The same, but for a copy that was not in sync then, or for another one that was. */
  long savedBlocks;

  /** Extents that a member got with such a block as it joined. */
  long lostAtJoins;

  long comparisons;

  long virtualNanos;
  final SimCoverage coverage = new SimCoverage();

  void add(SimSummary other) {
    seeds += other.seeds;
    reads += other.reads;
    writes += other.writes;
    flushes += other.flushes;
    noSpace += other.noSpace;
    crashes += other.crashes;
    powerLosses += other.powerLosses;
    brokenDisks += other.brokenDisks;
    pauses += other.pauses;
    slowDisks += other.slowDisks;
    partitions += other.partitions;
    storeOutages += other.storeOutages;
    failovers += other.failovers;
    grayFaults += other.grayFaults;
    linkFailovers += other.linkFailovers;
    longestOutageNanos = Math.max(longestOutageNanos, other.longestOutageNanos);
    forwarded += other.forwarded;
    handovers += other.handovers;
    fencedAlone += other.fencedAlone;
    snapshots += other.snapshots;
    clones += other.clones;
    moves += other.moves;
    shardMoves += other.shardMoves;
    abortedShardMoves += other.abortedShardMoves;
    killedShardMoves += other.killedShardMoves;
    promotions += other.promotions;
    rollbacks += other.rollbacks;
    removals += other.removals;
    slowRemovals += other.slowRemovals;
    joins += other.joins;
    joinsGivenUp += other.joinsGivenUp;
    resyncExtents += other.resyncExtents;
    converged += other.converged;
    repaired += other.repaired;
    readsOverlappingWrites += other.readsOverlappingWrites;
    uncertainSwaps += other.uncertainSwaps;
    resets += other.resets;
    duplicates += other.duplicates;
    bitRot += other.bitRot;
    forged += other.forged;
    unreadable += other.unreadable;
    reconnects += other.reconnects;
    resent += other.resent;
    partialWrites += other.partialWrites;
    blackouts += other.blackouts;
    commitBlackouts += other.commitBlackouts;
    powerCuts += other.powerCuts;
    darkInUse += other.darkInUse;
    waitsStopped += other.waitsStopped;
    adoptions += other.adoptions;
    reversions += other.reversions;
    lostCaches += other.lostCaches;
    divergences += other.divergences;
    failedInUse += other.failedInUse;
    switchedOff += other.switchedOff;
    restoredStores += other.restoredStores;
    rottenEnds += other.rottenEnds;
    vouchedEnds += other.vouchedEnds;
    rottenAcross += other.rottenAcross;
    rottenSnapshots += other.rottenSnapshots;
    lostBlocks += other.lostBlocks;
    savedBlocks += other.savedBlocks;
    lostAtJoins += other.lostAtJoins;
    comparisons += other.comparisons;
    virtualNanos += other.virtualNanos;
    coverage.add(other.coverage);
  }

  @Override
  public String toString() {
    return String.format(
        "seeds=%d reads=%d writes=%d flushes=%d crashes=%d power_losses=%d broken_disks=%d"
            + " pauses=%d slow_disks=%d partitions=%d store_outages=%d failovers=%d snapshots=%d"
            + " clones=%d moved_copies=%d rollbacks=%d promotions=%d membership_changes=%d"
            + " slow_removals=%d resyncs=%d resyncs_given_up=%d resync_extents=%d"
            + " converged_blocks=%d repaired=%d reads_overlapping_writes=%d"
            + " uncertain_compare_and_sets=%d resets=%d duplicates=%d no_space=%d bit_rot=%d"
            + " forged=%d unreadable_blocks=%d session_losses=%d requests_sent_again=%d"
            + " partial_writes=%d blackouts=%d commit_blackouts=%d power_cuts=%d dark_in_use=%d"
            + " waits_stopped=%d failed_in_use=%d"
            + " switched_off=%d restored_stores=%d rotten_ends=%d vouched_ends=%d rotten_across=%d"
            + " rotten_snapshots=%d lost_blocks=%d saved_blocks=%d lost_at_joins=%d"
            + " reversions=%d lost_caches=%d divergences=%d comparisons=%d"
            + " adoptions=%d shard_moves=%d aborted_shard_moves=%d killed_shard_moves=%d"
            + " forwarded=%d handovers=%d fenced_alone=%d"
            + " gray_faults=%d link_failovers=%d longest_outage_s=%d virtual_hours=%.2f",
        seeds,
        reads,
        writes,
        flushes,
        crashes,
        powerLosses,
        brokenDisks,
        pauses,
        slowDisks,
        partitions,
        storeOutages,
        failovers,
        snapshots,
        clones,
        moves,
        rollbacks,
        promotions,
        removals + joins,
        slowRemovals,
        joins,
        joinsGivenUp,
        resyncExtents,
        converged,
        repaired,
        readsOverlappingWrites,
        uncertainSwaps,
        resets,
        duplicates,
        noSpace,
        bitRot,
        forged,
        unreadable,
        reconnects,
        resent,
        partialWrites,
        blackouts,
        commitBlackouts,
        powerCuts,
        darkInUse,
        waitsStopped,
        failedInUse,
        switchedOff,
        restoredStores,
        rottenEnds,
        vouchedEnds,
        rottenAcross,
        rottenSnapshots,
        lostBlocks,
        savedBlocks,
        lostAtJoins,
        reversions,
        lostCaches,
        divergences,
        comparisons,
        adoptions,
        shardMoves,
        abortedShardMoves,
        killedShardMoves,
        forwarded,
        handovers,
        fencedAlone,
        grayFaults,
        linkFailovers,
        longestOutageNanos / SimCluster.SECOND,
        virtualNanos / 3.6e12);
  }
}
