/** Converts disk images to raw ones. */
package io.ashlar.cli.convert;
