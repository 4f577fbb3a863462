package io.ashlar.controller.state;

import java.util.Set;

/** A record that the cache can find by something other than its key. */
public interface Indexed {
  Set<String> indexTerms();

  /** Further terms of other kinds, each with a prefix that keeps it apart. */
  default Set<String> secondaryTerms() {
    return Set.of();
  }
}
