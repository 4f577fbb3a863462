/** Live data for operators. It is fetched on demand, so it costs nothing while nobody looks. */
package io.ashlar.controller.directory.telemetry;
