/**
 * Which node has which disks, and which other nodes could adopt them. It may use {@code
 * controller.metadata} and the packages below that.
 */
package io.ashlar.controller.directory.disks;
