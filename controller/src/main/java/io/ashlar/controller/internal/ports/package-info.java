/**
 * Time, randomness and threads, as the controller's logic sees them. The cluster simulator
 * substitutes its own, and so runs the production code deterministically.
 */
package io.ashlar.controller.internal.ports;
