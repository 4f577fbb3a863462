/**
 * Provides time, threads and reconcile loops, which the cluster simulator replaces. It may use only
 * {@code controller.state} of its module.
 */
package io.ashlar.controller.platform;
