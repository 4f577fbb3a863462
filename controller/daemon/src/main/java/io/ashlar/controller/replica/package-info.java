/**
 * Adds, moves, replaces and deletes replicas until each volume has those that it should. It may use
 * {@code controller.recovery.observe} and the packages below that.
 */
package io.ashlar.controller.replica;
