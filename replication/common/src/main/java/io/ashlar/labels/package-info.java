/**
 * The labels and annotations of Kubernetes nodes and claims that the daemons and the CLI interpret.
 */
package io.ashlar.labels;
