/**
 * Attaches volumes to nodes, and detaches them. It may use {@code controller.attachment.share} and
 * the packages below that.
 */
package io.ashlar.controller.attachment;
