/** The messages about links between nodes, as values. */
package io.ashlar.control.network;
