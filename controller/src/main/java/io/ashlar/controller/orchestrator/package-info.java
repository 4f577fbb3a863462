/** Ports to the container orchestrator. {@code controller.kubernetes} implements them. */
package io.ashlar.controller.orchestrator;
