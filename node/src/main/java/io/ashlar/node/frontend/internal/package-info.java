/** What the front-ends share about the host. Not a supported interface. */
package io.ashlar.node.frontend.internal;
