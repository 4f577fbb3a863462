/**
 * The backup repository (docs/internals/backup-format.md). Everything here blocks, and never runs
 * on the data loop.
 */
package io.ashlar.backup;
