package io.ashlar.cli.claim;

import static io.ashlar.model.Invariants.require;

import io.ashlar.network.NetworkSelector;
import java.util.List;
import java.util.Map;

/**
 * How a claim is exported.
 *
 * @param sources CIDR ranges; empty for the pods of the claim's namespace
 * @param initiators empty for all
 * @param secret the user's own CHAP Secret; empty to generate one
 * @param image empty for that of the node daemons
 * @param port of the Service
 * @param annotations of the Service
 */
public record IscsiOptions(
    String serviceType,
    List<String> sources,
    List<String> initiators,
    String secret,
    String image,
    int port,
    Map<String, String> annotations) {

  public static final int DEFAULT_PORT = 3260;

  public IscsiOptions {
    require(port > 0 && port <= 65535, "invalid --port %s: expected 1 to 65535", port);
    for (String key : annotations.keySet()) {
      require(
          key.matches("([-.a-z0-9]{1,253}/)?[-.\\w]{1,63}"),
          "invalid --annotation '%s': expected a key such as metallb.io/address-pool",
          key);
    }
    require(
        serviceType.matches("ClusterIP|NodePort|LoadBalancer"),
        "invalid --type '%s': expected ClusterIP, NodePort or LoadBalancer",
        serviceType);
    require(
        serviceType.equals("ClusterIP") || !sources.isEmpty(),
        "--type %s needs --allow with the networks that may connect: iSCSI is not encrypted",
        serviceType);
    for (String source : sources) {
      require(
          isCidr(source), "invalid --allow '%s': expected a range such as 10.20.0.0/24", source);
    }
    for (String initiator : initiators) {
      require(
          initiator.matches("(iqn|eui|naa)\\.[-.:\\w]{1,219}"),
          "invalid --initiator '%s': expected a name such as iqn.1993-08.org.debian:01:host",
          initiator);
    }
    require(
        secret.matches("|[a-z0-9][-.a-z0-9]{0,252}"),
        "invalid --secret '%s': expected the name of a Secret",
        secret);
  }

  private static boolean isCidr(String text) {
    try {
      return text.matches("[^,\\s]+/[0-9]+") && NetworkSelector.parse(text).isPresent();
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }
}
