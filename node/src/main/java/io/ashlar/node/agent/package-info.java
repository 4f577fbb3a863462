/** The node as a client of the controllers: enrolment, heartbeats and volume records. */
package io.ashlar.node.agent;
