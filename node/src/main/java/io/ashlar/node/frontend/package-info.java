/**
 * Front-ends turn volumes into kernel block devices (docs/internals/front-ends.md). It may use
 * {@code node.frontend.queue} and the packages below that.
 */
package io.ashlar.node.frontend;
