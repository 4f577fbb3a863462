/**
 * Takes, lists, deletes and browses backups. It may use {@code controller.protection.drill} and the
 * packages below that.
 */
package io.ashlar.controller.protection.backup;
