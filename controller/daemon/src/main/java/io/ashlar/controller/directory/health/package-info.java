/**
 * Collects what nodes report of their replicas, and derives each volume's health from it. It may
 * use {@code controller.metadata} and the packages below that.
 */
package io.ashlar.controller.directory.health;
