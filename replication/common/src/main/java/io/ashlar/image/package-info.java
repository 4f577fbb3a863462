/**
 * Recognizes the format and the content of a disk image. It may use only {@code model} of its
 * module.
 */
package io.ashlar.image;
