package io.ashlar.cli.client.binding;

/** A call whose response comes in pages. */
public interface PagedCall<T extends ApiObject> {
  /**
   * @param token from the previous page; empty for the first
   */
  Call<? extends Page<T>> after(String token);
}
