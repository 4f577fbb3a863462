/**
 * Turns the schedules and operations that a namespace declares into requests to the services. It
 * may use {@code controller.status.operation} and the packages below that.
 */
package io.ashlar.controller.kubernetes.declared;
