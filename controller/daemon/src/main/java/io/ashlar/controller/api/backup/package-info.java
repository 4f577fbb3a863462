/** Backups, targets, schedules, restores and images. */
package io.ashlar.controller.api.backup;
