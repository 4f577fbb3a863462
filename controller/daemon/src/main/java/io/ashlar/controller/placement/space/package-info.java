/**
 * The space ledger, which admits everything that copies data. {@code Ledger}, {@code RebuildPlan},
 * {@code Overdraft} and {@code Forecast} are pure functions of records and node reports. {@code
 * SpaceAdmission} applies them to the cluster.
 */
package io.ashlar.controller.placement.space;
