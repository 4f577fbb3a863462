/**
 * Implements status, events, top, preflight and the other commands that inspect a cluster. It may
 * use {@code cli.command} and the packages below that.
 */
package io.ashlar.cli.command.diagnostics;
