/** The partition table of a pool disk. */
package io.ashlar.partition;
