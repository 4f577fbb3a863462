package io.ashlar.model;

/** A volume exposed on one node; {@code bootId} tells whether that host has restarted since. */
public record Attachment(
    @StoredAs(value = "node", identity = true) NodeId node, @StoredAs("bootId") String bootId) {}
