/**
 * Defines the ports to the orchestrator: claims, workloads, machines and events. It may use {@code
 * controller.platform} and the packages below that.
 */
package io.ashlar.controller.platform.orchestrator;
