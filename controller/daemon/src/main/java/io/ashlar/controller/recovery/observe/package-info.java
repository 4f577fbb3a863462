/**
 * Reconcilers that keep the controller's view of the disks current, and record what was lost. It
 * may use {@code controller.cluster} and the packages below that.
 */
package io.ashlar.controller.recovery.observe;
