/**
 * Which targets hold a backup, and what is yet to be recorded in them. It may use {@code
 * controller.metadata} and the packages below that.
 */
package io.ashlar.controller.cluster.location;
