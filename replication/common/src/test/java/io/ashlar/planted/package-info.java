/** Mutation testing: plants each bug of {@code sanity-tests/planted} and expects a test to fail. */
package io.ashlar.planted;
