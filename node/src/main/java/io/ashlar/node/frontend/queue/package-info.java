/**
 * The memory for the requests of devices, and the kernel's count of them. It may use no other
 * package of its module.
 */
package io.ashlar.node.frontend.queue;
