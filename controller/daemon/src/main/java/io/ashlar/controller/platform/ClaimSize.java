package io.ashlar.controller.platform;

/**
 * A claim's size at one version of the claim.
 *
 * @param capacityBytes what the file system was last grown to
 */
public record ClaimSize(
    String namespace, String name, String version, long requestedBytes, long capacityBytes) {
  public boolean isExpanding() {
    return requestedBytes > capacityBytes;
  }
}
