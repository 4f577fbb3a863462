/**
 * Restores a backup into a new volume or claim, plans a namespace's restore, and runs drills. It
 * may use {@code controller.protection.standby} and the packages below that.
 */
package io.ashlar.controller.protection.restore;
