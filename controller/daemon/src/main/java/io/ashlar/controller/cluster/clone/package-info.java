/**
 * Decisions about a source and its linked clones together. It may use {@code controller.cluster}
 * and the packages below that.
 */
package io.ashlar.controller.cluster.clone;
