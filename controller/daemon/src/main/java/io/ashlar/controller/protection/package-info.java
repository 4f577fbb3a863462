/**
 * Wires and runs the features that protect and recover data, and offers restores and images to the
 * adapters. It may use {@code controller.status.health} and the packages below that.
 *
 * <p>Any controller records a request, and the leader runs it as a job on a node. Controllers never
 * access a target.
 */
package io.ashlar.controller.protection;
