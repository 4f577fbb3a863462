package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/**
 * A controller that is there.
 *
 * @param address {@code host:port} that nodes call
 * @param beat grows every few seconds; one whose beat stands still is gone
 */
public record ControllerRecord(
    @StoredAs("name") String name,
    @StoredAs("address") String address,
    @StoredAs("beat") long beat) {
  public ControllerRecord next() {
    return new ControllerRecord(name, address, beat + 1);
  }
}
