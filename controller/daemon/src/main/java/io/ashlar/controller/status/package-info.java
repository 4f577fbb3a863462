/** Findings and the status summary: what is wrong with the cluster, and what to do about it. */
package io.ashlar.controller.status;
