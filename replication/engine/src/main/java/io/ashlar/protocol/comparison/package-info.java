/**
 * The coordinator's side of a comparison of the in-sync replicas. It may use {@code
 * protocol.snapshot} and the packages below that.
 */
package io.ashlar.protocol.comparison;
