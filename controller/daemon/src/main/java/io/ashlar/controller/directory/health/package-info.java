/**
 * Volume health: what the nodes report of their replicas, and the one function that combines it
 * with a volume's record. Makes no requests.
 */
package io.ashlar.controller.directory.health;
