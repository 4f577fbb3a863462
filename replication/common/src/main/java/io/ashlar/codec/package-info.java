/**
 * Compresses, encrypts and checksums blocks, and decodes them again. It may use {@code block} and
 * the packages below that.
 */
package io.ashlar.codec;
