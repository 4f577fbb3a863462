/** Schedules: their runs, hooks, retention and restore drills. */
package io.ashlar.controller.protection.schedule;
