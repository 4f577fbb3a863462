/**
 * The store inside the one controller: a SQLite file, written synchronously by one platform thread.
 * It may use {@code controller.metadata} and the packages below that.
 */
package io.ashlar.controller.metadata.embedded;
