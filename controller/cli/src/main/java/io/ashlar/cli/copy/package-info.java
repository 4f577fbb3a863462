/**
 * Copies one volume to another, inside the pods of a migration. It may use {@code cli.view} and the
 * packages below that.
 */
package io.ashlar.cli.copy;
