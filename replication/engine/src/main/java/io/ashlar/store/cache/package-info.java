/**
 * Buffers writes in front of a disk, or overlays a disk that must not change. It may use {@code
 * store.log} and the packages below that.
 */
package io.ashlar.store.cache;
