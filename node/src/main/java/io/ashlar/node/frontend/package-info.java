/** Front-ends turn volumes into kernel block devices (docs/internals/front-ends.md). */
package io.ashlar.node.frontend;
