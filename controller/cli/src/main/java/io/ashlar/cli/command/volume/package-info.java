/**
 * Implements the commands for volumes, their operations and the trash. It may use {@code
 * cli.command} and the packages below that.
 */
package io.ashlar.cli.command.volume;
