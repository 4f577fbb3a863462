/**
 * Formats, checks and mounts file systems with the system's tools. It may use no other package of
 * its module.
 *
 * <p>The tools run in child processes with a time limit, so the daemon never touches what it
 * serves. Calls block, so they must not run on a data loop.
 */
package io.ashlar.node.mount;
