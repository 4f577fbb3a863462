/**
 * Quality of service: per-volume IOPS and bandwidth limits on the attached node. It may use no
 * other package of its module.
 */
package io.ashlar.node.qos;
