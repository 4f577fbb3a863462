/**
 * The transports to a controller: Unix socket, HTTPS and the Kubernetes API. It may use {@code
 * cli.client.generated} and the packages below that.
 */
package io.ashlar.cli.client;
