/**
 * Defines identifiers, versions and the membership record as immutable values, with their pure
 * rules. It may use no other package of its module.
 */
package io.ashlar.model;
