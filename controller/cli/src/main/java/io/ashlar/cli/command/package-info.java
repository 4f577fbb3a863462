/**
 * Provides the base classes and options that commands share. It may use {@code cli.migrate} and the
 * packages below that.
 *
 * <p>Each noun has a subpackage. A command sends generated operations and hands the responses to a
 * view.
 */
package io.ashlar.cli.command;
