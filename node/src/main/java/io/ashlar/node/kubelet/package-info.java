/** Registers the CSI plugin with the kubelet. It may use no other package of its module. */
package io.ashlar.node.kubelet;
