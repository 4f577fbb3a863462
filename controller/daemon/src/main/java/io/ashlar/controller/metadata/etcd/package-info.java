/**
 * Records and leader election in etcd. It may use {@code controller.metadata} and the packages
 * below that.
 */
package io.ashlar.controller.metadata.etcd;
