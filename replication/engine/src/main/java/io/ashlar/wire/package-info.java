/**
 * Defines and encodes the messages between coordinators and replicas (docs/internals/protocol.md).
 * It may use no other package of its module.
 */
package io.ashlar.wire;
