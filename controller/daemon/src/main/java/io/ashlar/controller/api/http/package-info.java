/**
 * Routing, authentication, auditing, JSON and errors, which all resources share. It may use {@code
 * controller.directory.telemetry} and the packages below that.
 */
package io.ashlar.controller.api.http;
