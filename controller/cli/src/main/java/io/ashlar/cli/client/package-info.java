/** The transports to a controller: Unix socket, HTTPS and the Kubernetes API. */
package io.ashlar.cli.client;
