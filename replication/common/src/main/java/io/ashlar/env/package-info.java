/**
 * Defines the ports through which time, timers, randomness, disks and links enter the engine. It
 * may use only {@code model} of its module.
 *
 * <p>Every callback runs on the loop thread of its caller.
 */
package io.ashlar.env;
