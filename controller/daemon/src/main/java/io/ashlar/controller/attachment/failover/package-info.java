/**
 * Fences a lost node, and moves its volumes and pods to another one. It may use {@code
 * controller.attachment.share} and the packages below that.
 *
 * <p>It has its own reconcile loop, so that nothing else delays it.
 */
package io.ashlar.controller.attachment.failover;
