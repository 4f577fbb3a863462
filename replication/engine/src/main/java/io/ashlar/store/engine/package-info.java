/**
 * Assembles one disk's components into a {@link io.ashlar.store.engine.LogStore}. It may use {@code
 * store.cache} and the packages below that.
 */
package io.ashlar.store.engine;
