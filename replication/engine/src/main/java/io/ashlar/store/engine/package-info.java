/** Wires one disk's components together behind {@link io.ashlar.store.LogStore}. */
package io.ashlar.store.engine;
