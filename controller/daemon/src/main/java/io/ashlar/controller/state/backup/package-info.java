/**
 * The stored records of backups, targets, schedules and restores, and the pure rules about them. It
 * may use only {@code controller.state} of its module.
 */
package io.ashlar.controller.state.backup;
