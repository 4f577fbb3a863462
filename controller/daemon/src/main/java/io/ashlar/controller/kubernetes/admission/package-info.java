/** The mutating webhook that steers pods to their replicas and to nodes with the node plugin. */
package io.ashlar.controller.kubernetes.admission;
