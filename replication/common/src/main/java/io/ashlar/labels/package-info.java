/**
 * The labels and annotations of Kubernetes nodes and claims that the daemons and the CLI interpret.
 * It may use only {@code model} of its module.
 */
package io.ashlar.labels;
