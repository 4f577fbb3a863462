/**
 * Defines the controller's records as immutable values with pure transitions. It may use no other
 * package of its module.
 */
package io.ashlar.controller.state;
