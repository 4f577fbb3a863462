/**
 * The cluster as a whole: status, events, forecasts and metadata recovery. It may use {@code
 * controller.api.context} and the packages below that.
 */
package io.ashlar.controller.api.cluster;
