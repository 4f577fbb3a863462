/**
 * Volumes, their attachments and their I/O. It may use {@code controller.api.context} and the
 * packages below that.
 */
package io.ashlar.controller.api.volume;
