/** Reconcilers that keep the controller's view of the disks current, and record what was lost. */
package io.ashlar.controller.recovery.observe;
