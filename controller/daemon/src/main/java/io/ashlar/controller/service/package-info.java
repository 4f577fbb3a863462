/**
 * Wires the services together for their callers: CSI, the JSON API and backups. A service validates
 * a request, records the desired state and waits for the reconcilers. At the deadline it throws
 * IN_PROGRESS; the work continues, and a retry joins it.
 */
package io.ashlar.controller.service;
