/**
 * Reports volume health, and holds rollouts back while replicas resync. It may use {@code
 * controller.protection.schedule} and the packages below that.
 */
package io.ashlar.controller.status.health;
