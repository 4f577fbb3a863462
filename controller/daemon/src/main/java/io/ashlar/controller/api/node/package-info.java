/** Nodes and their disks. */
package io.ashlar.controller.api.node;
