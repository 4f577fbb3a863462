/**
 * Provides what both CSI plugins share: the Unix socket, the Identity service and the call
 * interceptor. It may use no other package of its module.
 *
 * <p>Handlers run on virtual threads and may block.
 */
package io.ashlar.csi.server;
