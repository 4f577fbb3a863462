/** Copies one volume to another, inside the pods of a migration. */
package io.ashlar.cli.copy;
