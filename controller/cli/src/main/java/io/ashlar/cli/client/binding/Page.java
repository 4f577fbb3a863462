package io.ashlar.cli.client.binding;

/** A part of a long list. */
public interface Page<T extends ApiObject> extends ItemList<T> {
  /** The token of the next page; empty on the last one. */
  String next();
}
