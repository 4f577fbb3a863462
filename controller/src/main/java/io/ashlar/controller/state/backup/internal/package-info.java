/** Unsupported parts of the backup records. */
package io.ashlar.controller.state.backup.internal;
