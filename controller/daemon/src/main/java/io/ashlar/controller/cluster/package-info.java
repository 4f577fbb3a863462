/**
 * Combines the records, the nodes and their reports into the view that services and reconcilers
 * share. It may use {@code controller.placement.space} and the packages below that.
 */
package io.ashlar.controller.cluster;
