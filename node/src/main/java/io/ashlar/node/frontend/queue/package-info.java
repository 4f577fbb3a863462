/** The memory for the requests of devices, and the kernel's count of them. */
package io.ashlar.node.frontend.queue;
