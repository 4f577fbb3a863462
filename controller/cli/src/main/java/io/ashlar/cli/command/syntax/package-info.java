/** What applies to all commands: word order and synonyms, usage errors, help and completion. */
package io.ashlar.cli.command.syntax;
