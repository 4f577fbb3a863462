/** A volume's replica set: addition, replacement, eviction and resync triggers. */
package io.ashlar.controller.reconcile.replica;
