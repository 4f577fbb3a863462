/**
 * Implements the commands that migrate a claim. It may use {@code cli.command} and the packages
 * below that.
 */
package io.ashlar.cli.command.migrate;
