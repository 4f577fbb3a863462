/**
 * The certificate authority's rotation, revocations, join tokens and certificate expiry. It may use
 * {@code controller.directory} and the packages below that.
 */
package io.ashlar.controller.directory.trust;
