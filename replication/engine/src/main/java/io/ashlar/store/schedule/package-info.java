/** Types of the store that are not part of the public interface. */
package io.ashlar.store.schedule;
