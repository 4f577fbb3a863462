/**
 * The JSON API, {@code /api/v1}: an adapter to the services, like CSI. Each resource under {@code
 * internal} has a class with its routes, records for its JSON, and a part of the OpenAPI document
 * among this package's class path resources. Handlers run on virtual threads.
 */
package io.ashlar.controller.api;
