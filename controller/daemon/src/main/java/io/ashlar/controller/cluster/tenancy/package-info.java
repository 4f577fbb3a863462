/** Decides whether data may reach a claim or a user. */
package io.ashlar.controller.cluster.tenancy;
