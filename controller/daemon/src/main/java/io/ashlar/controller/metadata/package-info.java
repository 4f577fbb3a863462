/** Unsupported types of the record caches. */
package io.ashlar.controller.metadata;
