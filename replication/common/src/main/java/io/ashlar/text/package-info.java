/**
 * Reads text files, key files and paths as users write them. It may use {@code codec} and the
 * packages below that.
 */
package io.ashlar.text;
