/**
 * Decides whether data may reach a claim or a user. It may use {@code controller.cluster.history}
 * and the packages below that.
 */
package io.ashlar.controller.cluster.tenancy;
