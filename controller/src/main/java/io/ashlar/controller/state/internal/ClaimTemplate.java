package io.ashlar.controller.state.internal;

import io.ashlar.model.StoredAs;
import java.util.Map;
import java.util.TreeMap;

/**
 * What is needed to bind a new claim to a volume as its last claim was bound.
 *
 * @param persistentVolume the PersistentVolume as JSON, without status and binding
 * @param labels of the claim; empty if no controller saw its deletion
 * @param annotations likewise
 * @param keySecret NAMESPACE/NAME of the Secret that staging needs, or empty
 */
public record ClaimTemplate(
    @StoredAs("namespace") String namespace,
    @StoredAs("name") String name,
    @StoredAs("persistentVolume") String persistentVolume,
    @StoredAs("labels") Map<String, String> labels,
    @StoredAs("annotations") Map<String, String> annotations,
    @StoredAs("keySecret") String keySecret) {
  public ClaimTemplate {
    labels = new TreeMap<>(labels);
    annotations = new TreeMap<>(annotations);
  }

  public ClaimTemplate named(String nextNamespace, String nextName) {
    return new ClaimTemplate(
        nextNamespace, nextName, persistentVolume, labels, annotations, keySecret);
  }

  /** For a copy, which schedules and deployment tools must not take for the original. */
  public ClaimTemplate withoutMetadata() {
    return new ClaimTemplate(namespace, name, persistentVolume, Map.of(), Map.of(), keySecret);
  }

  public String qualifiedName() {
    return namespace + "/" + name;
  }
}
