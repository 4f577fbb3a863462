/**
 * The stored records of backups, targets, schedules and restores, and the pure rules about them.
 */
package io.ashlar.controller.state.backup;
