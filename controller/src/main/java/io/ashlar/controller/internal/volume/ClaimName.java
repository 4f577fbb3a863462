package io.ashlar.controller.internal.volume;

/** A PersistentVolumeClaim. */
public record ClaimName(String namespace, String name) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
