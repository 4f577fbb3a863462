/** Encryption that is not part of the released Java API. */
package io.ashlar.codec;
