/**
 * Maps blocks to their places with a radix tree, whose pages lie in the log and in a bounded cache.
 * It may use {@code store} and the packages below that.
 */
package io.ashlar.store.map;
