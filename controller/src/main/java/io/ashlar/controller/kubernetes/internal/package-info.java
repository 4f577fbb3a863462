/** Completes a Kubernetes installation where the chart alone cannot. */
package io.ashlar.controller.kubernetes.internal;
