/**
 * Assembles the volume, snapshot and attachment services for their callers. It may use {@code
 * controller.protection.branch} and the packages below that.
 *
 * <p>A service validates a request, records the desired state and waits for the reconcilers. At the
 * deadline it throws IN_PROGRESS; the work continues, and a retry joins it.
 */
package io.ashlar.controller.service;
