package io.ashlar.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the control RPCs from the proto files, so that access tests cannot miss a new one. */
public final class DeclaredRpcs {
  private static final Pattern DECLARATION = Pattern.compile("(?m)^\\s*(service|rpc) (\\w+)");

  private DeclaredRpcs() {}

  /** Returns the full method names of all other services in the checkout. */
  public static List<String> except(Path top, Set<String> services) throws IOException {
    List<String> methods = new ArrayList<>();
    try (Stream<Path> files =
        Files.list(top.resolve("csi-proto/src/main/proto/ashlar/control/v1"))) {
      for (Path file : files.toList()) {
        String service = "";
        for (MatchResult found : DECLARATION.matcher(Files.readString(file)).results().toList()) {
          if (found.group(1).equals("service")) {
            service = found.group(2);
          } else if (!services.contains(service)) {
            methods.add("ashlar.control.v1." + service + "/" + found.group(2));
          }
        }
      }
    }
    return methods;
  }
}
