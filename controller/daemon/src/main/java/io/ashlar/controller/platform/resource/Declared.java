package io.ashlar.controller.platform.resource;

import java.util.Optional;

/**
 * One custom resource, as it was at {@code version}.
 *
 * @param namespace empty if its kind has none
 * @param generation rises with every change of the spec
 */
public record Declared<S, T>(
    String namespace,
    String name,
    String uid,
    String version,
    long generation,
    long createdMillis,
    S spec,
    Optional<T> status) {

  public String qualifiedName() {
    return namespace.isEmpty() ? name : namespace + "/" + name;
  }
}
