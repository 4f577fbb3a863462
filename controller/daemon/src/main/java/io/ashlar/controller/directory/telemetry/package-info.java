/**
 * Keeps recent events, and fetches live statistics on demand. It may use {@code
 * controller.directory} and the packages below that.
 */
package io.ashlar.controller.directory.telemetry;
