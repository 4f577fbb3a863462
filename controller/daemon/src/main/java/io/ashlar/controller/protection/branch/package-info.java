/**
 * Branches: copies of the claims of a namespace, which expire. It may use {@code
 * controller.protection.rewind} and the packages below that.
 */
package io.ashlar.controller.protection.branch;
