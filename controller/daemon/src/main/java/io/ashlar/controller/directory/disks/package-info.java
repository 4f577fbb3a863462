/** Which node has which disks, and which other nodes could adopt them. */
package io.ashlar.controller.directory.disks;
