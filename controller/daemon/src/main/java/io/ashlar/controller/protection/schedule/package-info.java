/**
 * Runs snapshot and backup schedules, and applies their retention. It may use {@code
 * controller.protection.backup} and the packages below that.
 */
package io.ashlar.controller.protection.schedule;
