/**
 * Runs tgt on one block device, as {@code ashlar iscsi-target}. It may use {@code node.mount} and
 * the packages below that.
 */
package io.ashlar.node.iscsi;
