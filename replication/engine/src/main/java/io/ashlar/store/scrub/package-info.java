/** The background scrub for latent corruption. */
package io.ashlar.store.scrub;
