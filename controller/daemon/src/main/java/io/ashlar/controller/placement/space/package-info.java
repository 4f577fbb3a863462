/**
 * Keeps the space ledger, which admits everything that copies data. It may use {@code
 * controller.placement} and the packages below that.
 */
package io.ashlar.controller.placement.space;
