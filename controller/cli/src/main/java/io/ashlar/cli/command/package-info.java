/**
 * Base classes and options that commands share. Each noun has a package below this one. A command
 * sends generated operations and hands the responses to a view.
 */
package io.ashlar.cli.command;
