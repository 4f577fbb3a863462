/** Decisions about a source and its linked clones together. */
package io.ashlar.controller.cluster.clone;
