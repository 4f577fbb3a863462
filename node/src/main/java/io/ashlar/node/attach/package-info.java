/**
 * Coordinators of this node and what hangs on them: attachments, their devices, and repairs. It may
 * use {@code node.metrics} and the packages below that.
 */
package io.ashlar.node.attach;
