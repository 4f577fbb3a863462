/** Unsupported helpers that the controller and the node share. */
package io.ashlar.backup.internal;
