/**
 * Parses the parameters of storage classes and labels, and enforces their locks. It may use {@code
 * controller.cluster.request} and the packages below that.
 */
package io.ashlar.controller.cluster.parameter;
