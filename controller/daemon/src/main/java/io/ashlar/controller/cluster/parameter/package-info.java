/** Parses the parameters of storage classes and labels, and enforces their locks. */
package io.ashlar.controller.cluster.parameter;
