package io.ashlar.cli.migrate;

/**
 * What is fixed when a migration starts.
 *
 * @param id names its temporary claims and pods
 * @param size of the new volume
 * @param sizeChosen whether the user chose that size, which the claim then requests
 * @param sectorSize empty to leave it to the claim's labels and the class
 * @param targetPolicy the reclaim policy that the new volume ends with
 */
record Plan(
    String id,
    Source source,
    String storageClass,
    String size,
    boolean sizeChosen,
    String sectorSize,
    String targetPolicy) {
  /**
   * The old PersistentVolume.
   *
   * @param uid tells it from a later, blank volume of the same name
   */
  record Source(String name, String uid, String policy, boolean ashlar) {}

  String temporaryName(String role) {
    return "ashlar-migrate-" + id + "-" + role;
  }
}
