/**
 * Level-triggered reconciliation of volume records. Every step rereads the record, acts
 * idempotently and writes by compare-and-set, so a controller can stop at any point. This package
 * has the loop and its entry points; the steps are in {@code volume}, {@code replica}, {@code
 * snapshot} and {@code node}.
 */
package io.ashlar.controller.cluster;
