/**
 * Exercises a small node on a scratch disk, so that the AOT cache records the code of a real start.
 * It may use {@code node.attach} and the packages below that.
 */
package io.ashlar.node.warmup;
