/** Implements the schedule commands. It may use {@code cli.command} and the packages below that. */
package io.ashlar.cli.command.schedule;
