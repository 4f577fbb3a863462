/**
 * The recovery catalog: copies of volume records on every data disk (docs/internals/recovery.md).
 * It may use {@code node.pool} and the packages below that.
 */
package io.ashlar.node.recovery;
