/** Work across a node's volumes: drain protection and rebalancing. */
package io.ashlar.controller.replica.drain;
