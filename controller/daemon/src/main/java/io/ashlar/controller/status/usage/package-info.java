/**
 * Reports space in the user's units: by namespace, how much more fits, and when the cluster is
 * full. It may use {@code controller.protection} and the packages below that.
 */
package io.ashlar.controller.status.usage;
