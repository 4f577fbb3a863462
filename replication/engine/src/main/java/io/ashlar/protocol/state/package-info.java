/**
 * A coordinator's shared state: the volume record, the write quorum, and the policy that allows
 * acknowledgements. It may use {@code protocol.peer} and the packages below that.
 */
package io.ashlar.protocol.state;
