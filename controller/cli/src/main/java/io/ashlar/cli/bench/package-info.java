/**
 * The load of {@code ashlar bench}, and the Job that runs it on Kubernetes. It may use {@code
 * cli.claim} and the packages below that.
 */
package io.ashlar.cli.bench;
