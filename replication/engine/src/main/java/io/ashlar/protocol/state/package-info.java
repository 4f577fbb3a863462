/**
 * A coordinator's shared state: the volume record, the write quorum, and the policy that allows
 * acknowledgements.
 */
package io.ashlar.protocol.state;
