/** The data mover: backup, restore, import and export jobs, on threads beside the data loop. */
package io.ashlar.node.backup;
