package io.ashlar.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** Sets the image of a container that the CLI starts. */
public final class ContainerImages {
  /** Names images that were loaded into the nodes. The domain is not the project's. */
  private static final String LOCAL_PREFIX = "ashlar.io/";

  private ContainerImages() {}

  /** Returns the container. */
  public static ObjectNode set(ObjectNode container, String image) {
    return container
        .put("image", image)
        .put("imagePullPolicy", image.startsWith(LOCAL_PREFIX) ? "Never" : "IfNotPresent");
  }
}
