/**
 * Decides which backup a standby follows, and which backups it keeps from deletion. It may use
 * {@code controller.protection.repository} and the packages below that.
 */
package io.ashlar.controller.protection.standby.follow;
