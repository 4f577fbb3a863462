/**
 * Returns volumes to a snapshot: the rollback of a detached volume, and the rewind around it. It
 * may use {@code controller.protection.repository} and the packages below that.
 */
package io.ashlar.controller.protection.rewind;
