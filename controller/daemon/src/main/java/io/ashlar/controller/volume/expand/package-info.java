/** Grows claims by rule, before their file systems fill. */
package io.ashlar.controller.volume.expand;
