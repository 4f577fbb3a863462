/** Reconcilers that are not part of the released Java API. */
package io.ashlar.controller.replica;
