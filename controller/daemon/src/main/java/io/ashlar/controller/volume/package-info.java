/**
 * Creates, changes and deletes volumes, and reconciles their records. It may use {@code
 * controller.attachment} and the packages below that.
 *
 * <p>Each step rereads the record, acts idempotently and writes by compare-and-set, so a controller
 * can stop at any point.
 */
package io.ashlar.controller.volume;
