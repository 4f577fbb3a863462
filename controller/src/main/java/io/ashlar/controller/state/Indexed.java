package io.ashlar.controller.state;

import java.util.Set;

/** A record that the cache can find by something other than its key. */
public interface Indexed {
  Set<String> indexTerms();
}
