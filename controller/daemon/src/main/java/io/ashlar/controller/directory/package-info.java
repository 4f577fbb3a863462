/**
 * Registers nodes, serves their requests for records, and calls their agents. It may use {@code
 * controller.directory.disks} and the packages below that.
 *
 * <p>Calls block, and handlers run on virtual threads.
 */
package io.ashlar.controller.directory;
