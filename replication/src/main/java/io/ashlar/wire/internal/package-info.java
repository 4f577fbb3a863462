/** Messages that are not part of the released Java API. */
package io.ashlar.wire.internal;
