/**
 * Makes system calls through JNA, and handles errno, EINTR and short transfers. It may use no other
 * package of its module.
 *
 * <p>Calls block, and any thread may make them.
 */
package io.ashlar.sys;
