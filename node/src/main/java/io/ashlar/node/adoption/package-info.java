/** Takes over the disks of a node that is down, and reports what that needs. */
package io.ashlar.node.adoption;
