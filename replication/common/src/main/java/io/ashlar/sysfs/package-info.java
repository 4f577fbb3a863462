/** How block devices are stacked, for the node daemon and for preflight. */
package io.ashlar.sysfs;
