/**
 * Creates the volume that a restore fills. It may use {@code controller.protection.backup} and the
 * packages below that.
 */
package io.ashlar.controller.protection.restore.volume;
