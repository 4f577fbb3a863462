package io.ashlar.store;

/** Receives a failed write or sync, which is final for the disk. */
interface IoFailureHandler {
  void ioFailed(String operation, int errno);
}
