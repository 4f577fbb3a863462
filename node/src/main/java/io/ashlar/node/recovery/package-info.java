/**
 * The recovery catalog: copies of volume records on every data disk (docs/internals/recovery.md).
 */
package io.ashlar.node.recovery;
