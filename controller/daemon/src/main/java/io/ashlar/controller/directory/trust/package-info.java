/** The certificate authority's rotation, revocations, join tokens and certificate expiry. */
package io.ashlar.controller.directory.trust;
