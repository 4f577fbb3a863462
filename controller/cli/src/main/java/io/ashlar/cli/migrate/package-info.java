/** Moves a claim to an Ashlar volume (docs/internals/migration.md). */
package io.ashlar.cli.migrate;
