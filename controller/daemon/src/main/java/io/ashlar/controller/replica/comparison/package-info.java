/**
 * Compares the in-sync replicas of volumes, and repairs those that differ. It may use {@code
 * controller.recovery.observe} and the packages below that.
 */
package io.ashlar.controller.replica.comparison;
