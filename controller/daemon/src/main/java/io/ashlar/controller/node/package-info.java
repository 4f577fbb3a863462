/**
 * Cordons, drains, deletes and revokes nodes, and hands their disks to other nodes. It may use
 * {@code controller.cluster} and the packages below that.
 */
package io.ashlar.controller.node;
