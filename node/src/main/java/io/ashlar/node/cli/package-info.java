/**
 * Tools for operators that need no running daemon. It may use {@code node.mount} and the packages
 * below that.
 */
package io.ashlar.node.cli;
