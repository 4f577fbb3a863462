/**
 * How block devices are stacked, for the node daemon and for preflight. It may use no other package
 * of its module.
 */
package io.ashlar.sysfs;
