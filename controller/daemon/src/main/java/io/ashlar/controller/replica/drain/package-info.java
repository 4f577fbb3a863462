/**
 * Work across a node's volumes: drain protection and rebalancing. It may use {@code
 * controller.volume} and the packages below that.
 */
package io.ashlar.controller.replica.drain;
