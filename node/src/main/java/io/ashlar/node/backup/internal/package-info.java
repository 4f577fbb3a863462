/** Unsupported parts of the data mover. */
package io.ashlar.node.backup.internal;
