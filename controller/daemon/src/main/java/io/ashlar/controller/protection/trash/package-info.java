/**
 * Lists, restores and purges deleted volumes, and frees their space when it is needed. It may use
 * {@code controller.protection.replace} and the packages below that.
 */
package io.ashlar.controller.protection.trash;
