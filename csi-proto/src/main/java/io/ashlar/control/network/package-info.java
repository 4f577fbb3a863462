/**
 * The messages about links between nodes, as values. It may use only {@code control} of its module.
 */
package io.ashlar.control.network;
