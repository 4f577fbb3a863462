/** A volume's lifecycle: creation, cloning, expansion and deletion. */
package io.ashlar.controller.reconcile.volume;
