/**
 * Tracks the dependencies of a daemon that are slow or failing. It may use no other package of its
 * module.
 */
package io.ashlar.progress;
