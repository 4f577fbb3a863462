/**
 * Divides a node's memory among its disks and its bulk transfers. It may use only {@code model} of
 * its module.
 */
package io.ashlar.budget;
