/** Runs tgt on one block device, as {@code ashlar iscsi-target}. */
package io.ashlar.node.iscsi;
