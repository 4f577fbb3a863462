package io.ashlar.store.log;

/** Receives a failed write or sync, which is final for the disk. */
public interface IoFailureHandler {
  void ioFailed(String operation, int errno);
}
