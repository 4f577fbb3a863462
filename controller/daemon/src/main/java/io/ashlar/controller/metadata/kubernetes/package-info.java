/**
 * Stores records as custom resources, and elects the leader with a Lease. It may use {@code
 * controller.metadata} and the packages below that.
 */
package io.ashlar.controller.metadata.kubernetes;
