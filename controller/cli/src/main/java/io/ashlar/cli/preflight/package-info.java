/** Checks of a machine or a Kubernetes cluster before an installation. */
package io.ashlar.cli.preflight;
