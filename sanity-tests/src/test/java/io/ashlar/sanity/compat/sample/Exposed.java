package io.ashlar.sanity.compat.sample;

import io.ashlar.model.internal.Internal;
import io.ashlar.sanity.compat.sample.internal.Unsupported;

/** Input of InterfaceListTest: a public type with members that name an internal one. */
public interface Exposed extends Unsupported {
  /** Implicitly public. */
  record Nested() {}

  int internal();

  @Internal
  int annotated();

  Unsupported unsupported();

  void accept(Unsupported.Nested value);
}
