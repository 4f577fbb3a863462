/**
 * Stores the cluster key and the copies of repository keys. It may use {@code controller.metadata}
 * and the packages below that.
 */
package io.ashlar.controller.metadata.keys;
