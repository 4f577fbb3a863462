package io.ashlar.cli.command;

import io.ashlar.cli.claim.ClaimMounts;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Claim;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import io.ashlar.text.RawPaths;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/**
 * Handles a path that a volume does not have, because the user gave it as the pod sees it.
 *
 * @param volume a name, an id or NAMESPACE/CLAIM
 * @param points where to look for the path
 */
public record PodPaths(Api api, String volume, List<RemoteFiles> points, PrintWriter notes) {
  /** The help of every argument that goes through this class. */
  public static final String HELP = "From the root of the volume, or as its pod sees it.";

  /** Work on a path, which fails with NOT_FOUND before it has any effect if the path is missing. */
  public interface Use<T> {
    T of(String path) throws Failure, InterruptedException;
  }

  /** Uses the path as given or, if the volume lacks that, as the claim's pods translate it. */
  public <T> T use(String path, Use<T> use) throws Failure, InterruptedException {
    try {
      return use.of(path);
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND || exists(path)) {
        throw failed;
      }
      Optional<String> translated = translate(path);
      if (translated.isEmpty()) {
        throw new Failure(ExitCodes.NOT_FOUND, failed.getMessage(), hint(path));
      }
      return use.of(translated.get());
    }
  }

  /** By the mounts of the claim's pods. Says so if there is a translation. */
  public Optional<String> translate(String path) throws InterruptedException {
    Optional<Claim> claim = api.kubernetes().isEmpty() ? Optional.empty() : claim();
    if (claim.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> inside =
        ClaimMounts.inVolume(
            api.kubernetes().orElseThrow(), claim.get().namespace(), claim.get().name(), path);
    if (inside.isPresent()) {
      notes.println(
          Terminal.printable("The pod's %s is %s in the volume.".formatted(path, inside.get())));
    }
    return inside;
  }

  /** Only suggests a shorter path: without the pod's mounts, it may be another file. */
  public String hint(String path) throws Failure, InterruptedException {
    String rule = "Give the path from the root of the volume, without the mount path";
    for (int at = path.indexOf('/', 1);
        at > 0 && at < path.length() - 1;
        at = path.indexOf('/', at + 1)) {
      if (exists(path.substring(at))) {
        return Terminal.printable("%s: there is %s.".formatted(rule, path.substring(at)));
      }
    }
    return rule + ".";
  }

  private boolean exists(String path) throws Failure, InterruptedException {
    for (RemoteFiles point : points) {
      if (point.find(RawPaths.encode(path)).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private Optional<Claim> claim() throws InterruptedException {
    try {
      return api.call(Operations.getVolume(volume)).claim();
    } catch (Failure deleted) {
      return Optional.empty();
    }
  }
}
