/**
 * Backup targets: their credentials and keys, and the jobs that list, check and browse them. It may
 * use {@code controller.cluster.location} and the packages below that.
 */
package io.ashlar.controller.protection.repository;
