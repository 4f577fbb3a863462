/**
 * Connects a node's state machines, stores and links, in production and in the simulator. It may
 * use {@code protocol.machine} and the packages below that.
 */
package io.ashlar.runtime;
