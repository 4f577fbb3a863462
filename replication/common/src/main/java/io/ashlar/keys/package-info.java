/**
 * Wraps and unwraps data keys with a key from a Secret, a file or a key management service. It may
 * use {@code tls} and the packages below that.
 *
 * <p>Calls may block, so they must not run on a data loop.
 */
package io.ashlar.keys;
