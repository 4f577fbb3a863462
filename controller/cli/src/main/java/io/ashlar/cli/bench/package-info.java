/** The load of {@code ashlar bench}, and the Job that runs it on Kubernetes. */
package io.ashlar.cli.bench;
