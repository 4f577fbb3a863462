/** The Kubernetes node labels that the daemons and the CLI interpret. */
package io.ashlar.internal.labels;
