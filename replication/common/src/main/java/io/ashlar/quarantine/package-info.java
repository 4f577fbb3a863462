/**
 * Finds the volume or disk whose code has ended the node daemon, and leaves it out after a repeat.
 * It may use {@code env} and the packages below that.
 */
package io.ashlar.quarantine;
