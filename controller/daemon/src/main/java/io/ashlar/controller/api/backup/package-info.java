/**
 * Backups, targets, schedules, restores and images. It may use {@code controller.api.volume} and
 * the packages below that.
 */
package io.ashlar.controller.api.backup;
