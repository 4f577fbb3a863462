/**
 * Implements the commands for backups, targets, restores and the files in them. It may use {@code
 * cli.command} and the packages below that.
 */
package io.ashlar.cli.command.backup;
