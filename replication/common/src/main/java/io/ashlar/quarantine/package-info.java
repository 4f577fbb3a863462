/**
 * Finds the volume or disk whose code has ended the node daemon, and leaves it out after a repeat.
 */
package io.ashlar.quarantine;
