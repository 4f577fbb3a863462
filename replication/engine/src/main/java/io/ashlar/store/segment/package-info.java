/** Space accounting: the segment usage table, the free-segment reserve and admission control. */
package io.ashlar.store.segment;
