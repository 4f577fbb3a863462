/** The cluster as a whole: status, events, forecasts and metadata recovery. */
package io.ashlar.controller.api.cluster;
