/** Records and leader election in etcd. */
package io.ashlar.controller.metadata.etcd;
