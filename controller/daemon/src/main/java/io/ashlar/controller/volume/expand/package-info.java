/**
 * Grows claims by rule, before their file systems fill. It may use {@code controller.cluster} and
 * the packages below that.
 */
package io.ashlar.controller.volume.expand;
