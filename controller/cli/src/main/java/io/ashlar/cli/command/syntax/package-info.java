/**
 * What applies to all commands: word order and synonyms, usage errors, help and completion. It may
 * use {@code cli.command} and the packages below that.
 */
package io.ashlar.cli.command.syntax;
