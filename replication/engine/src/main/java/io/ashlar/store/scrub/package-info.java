/**
 * The background scrub for latent corruption. It may use {@code store.replica} and the packages
 * below that.
 */
package io.ashlar.store.scrub;
