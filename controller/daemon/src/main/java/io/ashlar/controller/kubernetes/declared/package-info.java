/** Turns the schedules and operations that a namespace declares into requests to the services. */
package io.ashlar.controller.kubernetes.declared;
