/** Compares the in-sync replicas of volumes, and repairs those that differ. */
package io.ashlar.controller.replica.comparison;
