package io.ashlar.budget;

/**
 * The memory that a bulk read of a replica may count on.
 *
 * @param cachedExtents how many extents it can visit in any order without missing the map cache
 * @param node lends the heap for its plan
 */
public record BulkBudget(int cachedExtents, NodeBudget node) {
  public static final BulkBudget NONE = new BulkBudget(0, NodeBudget.NONE);
}
