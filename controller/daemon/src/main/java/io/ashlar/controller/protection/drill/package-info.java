/**
 * Keeps the state and the results of restore drills. It may use {@code
 * controller.protection.repository} and the packages below that.
 */
package io.ashlar.controller.protection.drill;
