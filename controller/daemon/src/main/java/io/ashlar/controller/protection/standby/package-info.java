/**
 * Standby volumes, and the switchover between a standby and its source. It may use {@code
 * controller.protection.restore.volume} and the packages below that.
 */
package io.ashlar.controller.protection.standby;
