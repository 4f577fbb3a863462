/**
 * Starts {@code ashlar} and {@code kubectl ashlar}, the command-line client of the JSON API. It may
 * use {@code cli.command.backup} and the packages below that.
 */
package io.ashlar.cli;
