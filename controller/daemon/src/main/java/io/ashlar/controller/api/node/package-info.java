/** Nodes and their disks. It may use {@code controller.api.context} and the packages below that. */
package io.ashlar.controller.api.node;
