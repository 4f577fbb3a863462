/**
 * Space accounting: the segment usage table, the free-segment reserve and admission control. It may
 * use {@code store.format} and the packages below that.
 */
package io.ashlar.store.segment;
