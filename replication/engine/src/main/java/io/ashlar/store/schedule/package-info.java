/**
 * Shares a disk fairly among volumes and background work. It may use no other package of its
 * module.
 */
package io.ashlar.store.schedule;
