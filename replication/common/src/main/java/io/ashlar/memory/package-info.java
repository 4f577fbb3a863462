/**
 * The memory figures that the daemon, the controller and the preflight check share. It may use no
 * other package of its module.
 */
package io.ashlar.memory;
