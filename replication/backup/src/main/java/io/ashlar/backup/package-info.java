/**
 * Reads and writes the backup repository (docs/internals/backup-format.md). It may use no other
 * package of its module.
 *
 * <p>Calls block, so they must not run on a data loop.
 */
package io.ashlar.backup;
