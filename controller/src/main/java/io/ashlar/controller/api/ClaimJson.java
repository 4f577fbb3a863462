package io.ashlar.controller.api;

/** A PersistentVolumeClaim. */
record ClaimJson(String namespace, String name) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
