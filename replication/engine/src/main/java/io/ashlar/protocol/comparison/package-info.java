/** The coordinator's side of a comparison of the in-sync replicas. */
package io.ashlar.protocol.comparison;
