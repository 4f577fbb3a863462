package io.ashlar.controller.directory.health;

import java.util.List;

/**
 * The blocks of a replica that are known to be corrupt.
 *
 * @param addresses the lowest ones; see {@link io.ashlar.model.Address}
 */
public record Corruption(long count, List<Long> addresses) {
  public static final Corruption NONE = new Corruption(0, List.of());

  public Corruption {
    addresses = List.copyOf(addresses);
  }
}
