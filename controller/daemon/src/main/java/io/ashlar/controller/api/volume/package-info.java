/** Volumes, their attachments and their I/O. */
package io.ashlar.controller.api.volume;
