/**
 * The rules of a claim's history that the controller and the offline tools share. It may use only
 * {@code backup} of its module.
 */
package io.ashlar.backup.history;
