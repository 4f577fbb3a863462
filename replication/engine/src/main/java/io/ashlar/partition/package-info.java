/** The partition table of a pool disk. It may use no other package of its module. */
package io.ashlar.partition;
