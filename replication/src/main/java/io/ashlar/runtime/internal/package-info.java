/** Forwarding between the nodes of a multi-attached volume. */
package io.ashlar.runtime.internal;
