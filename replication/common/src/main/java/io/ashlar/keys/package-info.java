/**
 * Data keys of volumes while they are not in use: wrapped, by a key that is in a Kubernetes Secret,
 * in a file, or in a key management service. Controllers make them, nodes unwrap them. Everything
 * here may wait for a service: not for loops.
 */
package io.ashlar.keys;
