/** The authorities and revocations that a node learns from the controllers. */
package io.ashlar.node.trust;
