/**
 * Serves the JSON API, {@code /api/v1}, whose OpenAPI files are this package's resources. It may
 * use {@code controller.api.backup} and the packages below that.
 *
 * <p>Handlers run on virtual threads.
 */
package io.ashlar.controller.api;
