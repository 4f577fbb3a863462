/**
 * Backups, restores and schedules. Any controller records a request; the leader's reconcilers run
 * it as a job on a node. Controllers never access a target.
 */
package io.ashlar.controller.protection;
