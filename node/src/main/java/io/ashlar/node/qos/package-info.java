/** Quality of service: per-volume IOPS and bandwidth limits on the attached node. */
package io.ashlar.node.qos;
