/** The rules of a claim's history that the controller and the offline tools share. */
package io.ashlar.backup.history;
