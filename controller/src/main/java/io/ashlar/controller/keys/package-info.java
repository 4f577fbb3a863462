/** The cluster key, and the choice of a wrapping key for each volume. */
package io.ashlar.controller.keys;
