/**
 * Overload protection for every listener: rate-limited logging, and a bound on connections awaiting
 * a handshake. Independent of any protocol or network library, and thread-safe.
 */
package io.ashlar.guard;
