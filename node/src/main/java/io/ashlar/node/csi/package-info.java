/**
 * Implements the CSI Node service: staging, publishing, statistics and expansion. It may use {@code
 * node.backup} and the packages below that.
 *
 * <p>Handlers run on virtual threads and only wait. A volume's operations run one at a time on
 * platform threads, and continue after the caller has given up.
 */
package io.ashlar.node.csi;
