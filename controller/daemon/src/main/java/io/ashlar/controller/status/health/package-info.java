/** Reports volume health, and holds rollouts back while replicas resync. */
package io.ashlar.controller.status.health;
