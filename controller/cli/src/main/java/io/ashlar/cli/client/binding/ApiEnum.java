package io.ashlar.cli.client.binding;

/** A value of an API enum. A newer controller may send one that has no constant here. */
public interface ApiEnum {
  String text();
}
