package io.ashlar.sanity.faults;

import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.Optional;

/**
 * One of the cluster's machines.
 *
 * @param ballast of a node whose disk may be filled
 */
record Machine(DevCluster cluster, String name, Optional<Ballast> ballast) {
  boolean isNode() {
    return name.startsWith("node");
  }

  void act(String verb, String... more) throws IOException, InterruptedException {
    cluster.act(verb, name, more);
  }

  /** Has its packet filter do this to what comes in, or to what goes out. */
  void filter(String hook, String rule) throws IOException, InterruptedException {
    String rules =
        "table inet faults {\n chain it {\n  type filter hook %s priority 0;\n  %s\n }\n}\n"
            .formatted(hook, rule);
    var _ = cluster.exec(name, "sh", "-c", "echo '" + rules + "' | nft -f -");
  }

  void filterNothing() throws IOException, InterruptedException {
    var _ = cluster.exec(name, "nft", "flush", "ruleset");
  }

  @Override
  public String toString() {
    return name;
  }
}
