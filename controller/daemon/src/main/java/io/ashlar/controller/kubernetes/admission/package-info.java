/**
 * The mutating webhook that steers pods to their replicas and to nodes with the node plugin. It may
 * use {@code controller.directory} and the packages below that.
 */
package io.ashlar.controller.kubernetes.admission;
