/**
 * Defines the metadata store and leader election, and caches the records. It may use {@code
 * controller.platform} and the packages below that.
 */
package io.ashlar.controller.metadata;
