/** The memory figures that the daemon, the controller and the preflight check share. */
package io.ashlar.memory;
