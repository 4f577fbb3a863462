/**
 * Implements the orchestrator's ports with the Kubernetes API. It may use {@code
 * controller.kubernetes.admission} and the packages below that.
 *
 * <p>Calls block.
 */
package io.ashlar.controller.kubernetes;
