/** Converts disk images to raw ones. It may use only {@code cli.support} of its module. */
package io.ashlar.cli.convert;
