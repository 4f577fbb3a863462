/**
 * Checks of a machine or a Kubernetes cluster before an installation. It may use {@code cli.view}
 * and the packages below that.
 */
package io.ashlar.cli.preflight;
