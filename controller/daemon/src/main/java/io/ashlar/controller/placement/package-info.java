/**
 * Chooses the nodes for replicas with pure filters, and keeps the reason for each rejection. It may
 * use {@code controller.directory} and the packages below that.
 */
package io.ashlar.controller.placement;
