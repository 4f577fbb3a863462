/**
 * The authorities and revocations that a node learns from the controllers. It may use only {@code
 * node.disk} of its module.
 */
package io.ashlar.node.trust;
