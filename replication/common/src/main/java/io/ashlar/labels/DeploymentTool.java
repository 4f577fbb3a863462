package io.ashlar.labels;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A tool that keeps applying a claim's manifest. Once Ashlar has changed the claim's size or class,
 * the API server refuses that manifest, and a tool that is told to force it deletes the claim.
 */
public enum DeploymentTool {
  FLUX("Flux", "kustomize.toolkit.fluxcd.io/name"),
  STRIMZI("Strimzi", "strimzi.io/cluster"),
  // Not by the labels app.kubernetes.io/*: a StatefulSet copies those to claims that no tool
  // applies.
  HELM("Helm", "meta.helm.sh/release-name"),
  ARGO_CD("Argo CD", "argocd.argoproj.io/tracking-id", "argocd.argoproj.io/instance");

  /** Ashlar sets this annotation, and the user removes it after updating the manifest. */
  public static final String OUTDATED = "ashlar.io/manifest-outdated";

  /** Flux neither applies nor deletes an object whose live copy has the value Ignore. */
  public static final String FLUX_POLICY = "kustomize.toolkit.fluxcd.io/ssa";

  /** With this annotation, the user declares that the tool leaves the claim's spec alone. */
  private static final String DRIFT_IGNORED = "ashlar.io/drift-ignored";

  private final String displayName;

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> keys;

  DeploymentTool(String displayName, String... keys) {
    this.displayName = displayName;
    this.keys = List.of(keys);
  }

  public String displayName() {
    return displayName;
  }

  /** Empty if no tool would apply the claim's spec again. */
  public static Optional<DeploymentTool> of(
      Map<String, String> labels, Map<String, String> annotations) {
    return Stream.of(values())
        .filter(tool ->
            tool.keys.stream()
                .anyMatch(key -> labels.containsKey(key) || annotations.containsKey(key)))
        .findFirst()
        .filter(tool ->
            tool == FLUX
                ? !"IfNotPresent".equalsIgnoreCase(annotations.get(FLUX_POLICY))
                : !Boolean.parseBoolean(annotations.get(DRIFT_IGNORED)));
  }

  /** The annotations to add in the write that makes a claim differ from its manifest. */
  public static Map<String, String> protection(
      Map<String, String> labels, Map<String, String> annotations) {
    return of(labels, annotations)
        .map(tool ->
            tool == FLUX
                ? Map.of(OUTDATED, "true", FLUX_POLICY, "Ignore")
                : Map.of(OUTDATED, "true"))
        .orElse(Map.of());
  }
}
