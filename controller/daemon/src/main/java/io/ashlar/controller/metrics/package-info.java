/**
 * The metrics of the controller. It may use {@code controller.status} and the packages below that.
 */
package io.ashlar.controller.metrics;
