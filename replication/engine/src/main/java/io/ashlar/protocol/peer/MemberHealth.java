package io.ashlar.protocol.peer;

import io.ashlar.model.Member;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Version;
import io.ashlar.protocol.UnverifiedTail;
import io.ashlar.wire.Message.Sealed;
import io.ashlar.wire.Message.Welcome;

/**
 * What a coordinator knows about the integrity of one member's data. A member that has lost a write
 * it acknowledged stays untrusted until it is resynced, whatever it reports. Loop thread only.
 */
public final class MemberHealth {

  private long startId;
  private boolean clean;
  private boolean complete;
  private boolean failed;
  private long highest;

  /** The resync attempt that the member reports. */
  private long attempt;

  /** The attempt by which the record says that it joined. */
  private long recordedAttempt;

  /** The highest version it has acknowledged, across restarts and reconnects. */
  private long applied;

  /** As of its last promise on this connection; none before. */
  private long watermark;

  private long durable;

  /** As of its last response to a flush notice on this connection; none before. */
  private long flushed;

  /** A watermark that it did not hold. It may return with another disk that does. */
  private long demanded;

  /** It was marked clean after its last promise, whose watermark therefore no longer binds it. */
  private boolean authoritative;

  private boolean sealed;
  private boolean reverted;
  private boolean lostWrites;
  private boolean tailUnverified;

  void recorded(Member member) {
    recordedAttempt = member.joinAttempt();
  }

  void welcomed(Welcome welcome) {
    failed &= startId == welcome.startId(); // a new process has reopened its disks
    startId = welcome.startId();
    highest = welcome.highest();
    tailUnverified = welcome.attempt() == UnverifiedTail.ATTEMPT;
    watermark = Version.NONE;
    durable = Version.NONE;
    flushed = Version.NONE;
    sealed = false;
    authoritative = false;
    lostWrites |= highest < applied;
    reported(welcome.clean(), welcome.whole(), welcome.attempt());
  }

  void promised(Sealed promise) {
    sealed = true;
    authoritative = false;
    watermark = promise.watermark();
    durable = promise.durableVersion();
    reported(promise.clean(), promise.whole(), promise.attempt());
  }

  void reportedFlushed(long version) {
    flushed = version;
  }

  /** Complete only once it {@linkplain #isSealed is sealed}. */
  public ReplicaVersions versions() {
    return new ReplicaVersions(highest, watermark, durable, flushed, clean);
  }

  private void reported(boolean isClean, boolean isComplete, long pendingAttempt) {
    clean = isClean && !lostWrites && held() >= demanded;
    complete = isComplete;
    attempt = pendingAttempt;
  }

  /** Identifies the member's process; 0 before the first handshake. */
  public long startId() {
    return startId;
  }

  /** The highest version it held at the handshake. */
  public long highest() {
    return highest;
  }

  /** Whether it has made a promise on this connection, and so reported its watermark. */
  public boolean isSealed() {
    return sealed;
  }

  public long watermark() {
    return watermark;
  }

  /** The highest version that it holds, or has been told to be settled. */
  public long reached() {
    return Math.max(highest, watermark);
  }

  /** The highest version that it holds. */
  public long held() {
    return Math.max(highest, applied);
  }

  /** Whether it went back in time (I40). */
  public boolean reverted() {
    return reverted;
  }

  public void setReverted(boolean isReverted) {
    reverted = isReverted;
  }

  /** Whether it still has every write that it applied. */
  public boolean clean() {
    return clean;
  }

  /** Whether it has no unfinished resync, or only the one whose join is recorded. */
  public boolean complete() {
    return complete || attempt == recordedAttempt;
  }

  public boolean isTrusted() {
    return clean && complete() && !tailUnverified && !reverted;
  }

  /** Whether it crashed without tail marks, and may lack a write below its highest version. */
  public boolean tailUnverified() {
    return tailUnverified;
  }

  /** There is no peer to compare its tail with. */
  public void acceptTail() {
    tailUnverified = false;
  }

  /** Whether it has, or may have, lost the tail of its log without knowing. */
  boolean lostWrites() {
    return lostWrites || held() < demanded || tailUnverified || reverted;
  }

  boolean hasStaleMarker() {
    return !complete && attempt == recordedAttempt;
  }

  public void applied(long version) {
    applied = Math.max(applied, version);
  }

  /**
   * Every in-sync member must hold the version at the watermark, unless that only marks the start
   * of an epoch.
   */
  public void mustHold(long watermark) {
    boolean isWrite = Version.sequence(watermark) > 0;
    if (isWrite && !authoritative && held() < watermark) {
      demanded = Math.max(demanded, watermark);
      clean = false;
    }
  }

  /** It was made authoritative after a total power loss. */
  public void markedClean() {
    authoritative = true;
    demanded = Version.NONE;
    lostWrites = false;
    clean = true;
  }

  public void joinedBy(long joinAttempt) {
    demanded = Version.NONE;
    reverted = false;
    tailUnverified = false;
    lostWrites = false;
    clean = true;
    complete = false;
    attempt = joinAttempt;
  }

  public void markerCleared() {
    complete = true;
  }

  /** It lacks data that the other members have, and needs a resync. */
  public void markIncomplete() {
    complete = false;
    attempt = -1;
  }

  public void fail() {
    failed = true;
  }

  public boolean failed() {
    return failed;
  }
}
