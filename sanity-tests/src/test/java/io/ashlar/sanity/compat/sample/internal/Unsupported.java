package io.ashlar.sanity.compat.sample.internal;

/** Input of InterfaceListTest: a public type in an internal package. */
public interface Unsupported {
  record Nested() {}
}
