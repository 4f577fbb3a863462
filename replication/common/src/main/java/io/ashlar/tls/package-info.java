/**
 * Provides mutual TLS between daemons, and renews identities without a restart. It may use {@code
 * text} and the packages below that.
 */
package io.ashlar.tls;
