/**
 * Moves a claim to an Ashlar volume (docs/internals/migration.md). It may use {@code cli.claim} and
 * the packages below that.
 */
package io.ashlar.cli.migrate;
