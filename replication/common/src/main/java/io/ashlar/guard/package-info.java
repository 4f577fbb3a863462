/**
 * Protects listeners from overload, with rate-limited logging and a bound on pending handshakes. It
 * may use no other package of its module.
 */
package io.ashlar.guard;
