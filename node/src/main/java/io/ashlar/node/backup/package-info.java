/**
 * The data mover: backup, restore, import and export jobs, on threads beside the data loop. It may
 * use {@code node.health} and the packages below that.
 */
package io.ashlar.node.backup;
