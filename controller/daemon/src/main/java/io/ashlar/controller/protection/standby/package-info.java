/** Standby volumes, and the switchover between a standby and its source. */
package io.ashlar.controller.protection.standby;
