package io.ashlar.node.attach;

/** Whether this node has a working block device for a volume. */
public enum DeviceState {
  /** This process serves it. Its I/O may be stalled. */
  SERVED,
  /** The previous daemon left it behind; its I/O waits until this one has taken it over. */
  RESUMING,
  /** There is none, or it returns only errors. */
  ABSENT
}
