package io.ashlar.cli.internal.client.binding;

import java.util.List;

/** A response that lists objects. */
public interface ItemList<T extends ApiObject> extends ApiObject {
  List<T> items();
}
