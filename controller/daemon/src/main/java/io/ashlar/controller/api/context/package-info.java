/**
 * Gives the API's resources their services and the caller's scope. It may use {@code
 * controller.api.http} and the packages below that.
 */
package io.ashlar.controller.api.context;
