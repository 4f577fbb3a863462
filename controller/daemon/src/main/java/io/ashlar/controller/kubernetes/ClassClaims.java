package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.ClaimClass;
import io.ashlar.controller.state.ClaimDocuments;
import io.ashlar.controller.state.OriginalClaim;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeUse;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives a restored volume the PersistentVolume that the provisioner would have created. Pure. */
record ClassClaims(String ownNamespace, ClaimClass.Request request) {
  private static final String RESERVED = "csi.storage.k8s.io/";

  ClaimClass of(List<StorageClass> all) {
    StorageClass chosen =
        choose(all.stream().filter(it -> it.getProvisioner().equals(Bindings.DRIVER)).toList());
    Map<String, String> parameters = new TreeMap<>(chosen.getParameters());
    // The backup is the source, and its content counts in its own sectors.
    parameters
        .keySet()
        .removeIf(
            key -> key.startsWith(RESERVED) || key.matches("(.*/)?(restore-from|sector-size)"));
    return new ClaimClass(
        model(chosen)
            .template(request.namespace(), request.name(), Map.of(), Map.of())
            .replacing(request.original().map(OriginalClaim::metadata)),
        parameters);
  }

  private StorageClass choose(List<StorageClass> ours) {
    List<Predicate<StorageClass>> rules =
        request.storageClass().isEmpty()
            ? List.of(
                it ->
                    request
                        .original()
                        .filter(claim -> claim.metadata().storageClass().equals(name(it)))
                        .isPresent(),
                it ->
                    "true"
                        .equals(
                            it.getMetadata()
                                .getAnnotations()
                                .get("storageclass.kubernetes.io/is-default-class")),
                _ -> ours.size() == 1,
                it -> name(it).equals("ashlar"))
            : List.of(it -> name(it).equals(request.storageClass()));
    return rules.stream()
        .flatMap(rule -> ours.stream().filter(rule))
        .findFirst()
        .orElseThrow(() ->
            new RefusedException(
                Kind.INVALID,
                "%sname one of Ashlar's storage classes: %s",
                request.storageClass().isEmpty()
                    ? ""
                    : "create the class '%s', or ".formatted(request.storageClass()),
                ours.stream().map(ClassClaims::name).toList()));
  }

  private static String name(StorageClass storageClass) {
    return storageClass.getMetadata().getName();
  }

  private ClaimDocuments.Model model(StorageClass chosen) {
    VolumeUse use = request.use();
    Optional<String> own =
        Optional.of(request.keySecret())
            .filter(it -> !it.isEmpty())
            .map(it -> ownNamespace + "/" + it);
    return new ClaimDocuments.Model(
        name(chosen),
        Objects.requireNonNullElse(chosen.getReclaimPolicy(), "Delete"),
        request
            .original()
            .filter(it -> it.isShared() == use.multiNode())
            .map(OriginalClaim::accessModes)
            .filter(it -> !it.isEmpty())
            .orElse(List.of(use.multiNode() ? "ReadWriteMany" : "ReadWriteOnce")),
        use.block() ? Optional.empty() : Optional.of(use.fsType()),
        chosen.getMountOptions(),
        secret(chosen, "node-stage-").or(() -> own),
        secret(chosen, "node-publish-").or(() -> own));
  }

  private Optional<String> secret(StorageClass chosen, String use) {
    Map<String, String> parameters = chosen.getParameters();
    return Stream.of(RESERVED + use + "secret-", RESERVED + "secret-")
        .filter(key ->
            parameters.containsKey(key + "name") && parameters.containsKey(key + "namespace"))
        .findFirst()
        .map(key ->
            resolved(parameters.get(key + "namespace"))
                + "/"
                + resolved(parameters.get(key + "name")));
  }

  private String resolved(String template) {
    String text =
        template
            .replace("${pvc.namespace}", request.namespace())
            .replace("${pvc.name}", request.name())
            .replace("${pv.name}", request.volumeName());
    if (text.contains("${")) {
      throw new RefusedException(
          Kind.INVALID,
          "the class names its Secret by '%s', which a new claim does not have: use another class",
          template);
    }
    return text;
  }
}
