/** Backup targets: their credentials and keys, and the jobs that list, check and browse them. */
package io.ashlar.controller.protection.repository;
