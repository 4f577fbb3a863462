package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Claim;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.support.Failure;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that narrow a list to claims, by namespace and by label. */
public final class ClaimFilter extends NamespaceFilter {
  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Only those of existing claims with these labels.")
  private String selector = "";

  public String selector() {
    return selector;
  }

  public boolean isSet() {
    return !namespace().isEmpty() || !selector.isEmpty();
  }

  /** For objects that name their claim, which may have been deleted since. */
  public <T> Predicate<T> byClaim(Api api, Function<T, Optional<Claim>> claimOf)
      throws Failure, InterruptedException {
    if (selector.isEmpty()) {
      return it -> inNamespace(claimOf.apply(it));
    }
    Set<Claim> claims =
        selected(api)
            .flatMap(it -> it.claim().stream())
            .map(ClaimFilter::identity)
            .collect(Collectors.toSet());
    return it -> claimOf.apply(it).map(ClaimFilter::identity).filter(claims::contains).isPresent();
  }

  /** For objects that name only the ids of their volumes. */
  public <T> Predicate<T> byVolume(Api api, Function<T, Stream<String>> idsOf)
      throws Failure, InterruptedException {
    if (!isSet()) {
      return _ -> true;
    }
    Set<String> ids = selected(api).map(Volume::id).collect(Collectors.toSet());
    return it -> idsOf.apply(it).anyMatch(ids::contains);
  }

  public static Claim claim(String namespace, String name) {
    return Claim.builder().namespace(namespace).name(name).build();
  }

  /** Without any fields that a newer controller adds. */
  private static Claim identity(Claim claim) {
    return claim(claim.namespace(), claim.name());
  }

  private Stream<Volume> selected(Api api) throws Failure, InterruptedException {
    return api
        .all(Operations.listVolumes().namespace(namespace()).selector(selector), Volume::id)
        .stream();
  }
}
