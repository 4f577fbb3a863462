/** The metrics of the node daemon. It may use no other package of its module. */
package io.ashlar.node.metrics;
