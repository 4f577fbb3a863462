package io.ashlar.controller.platform;

/** What tells a namespace from earlier ones of its name. */
public record NamespaceIdentity(String uid, long createdMillis) {
  /** Without Kubernetes, a namespace is only a name. */
  public static final NamespaceIdentity TIMELESS = new NamespaceIdentity("", 0);
}
