/**
 * Runs commands in pods before and after a snapshot. It may use {@code controller.cluster} and the
 * packages below that.
 */
package io.ashlar.controller.protection.hook;
