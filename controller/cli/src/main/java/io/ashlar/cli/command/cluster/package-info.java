/**
 * Implements the commands for the whole cluster, such as its recovery. It may use {@code
 * cli.command} and the packages below that.
 */
package io.ashlar.cli.command.cluster;
