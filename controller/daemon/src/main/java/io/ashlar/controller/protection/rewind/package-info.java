/** Returns volumes to a snapshot: the rollback of a detached volume, and the rewind around it. */
package io.ashlar.controller.protection.rewind;
