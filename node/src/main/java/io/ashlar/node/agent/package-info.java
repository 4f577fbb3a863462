/**
 * The node as a client of the controllers: enrolment, heartbeats and volume records. It may use
 * {@code node.trust} and the packages below that.
 */
package io.ashlar.node.agent;
