package io.ashlar.node.frontend;

import io.ashlar.node.frontend.KernelSupport.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The front-end for new devices.
 *
 * @param warning what the operator should know; empty if the front-end has no limitation
 */
public record FrontEndChoice(FrontEndKind kind, boolean usable, String warning) {

  private static final List<FrontEndKind> AUTOMATIC =
      List.of(FrontEndKind.UBLK, FrontEndKind.NBD, FrontEndKind.FUSE);

  /**
   * Chooses the best supported front-end, and among equals the preferred one.
   *
   * @param probe called only as far as necessary, because it loads kernel modules
   */
  public static FrontEndChoice select(
      Optional<FrontEndKind> override, Function<FrontEndKind, KernelSupport> probe) {
    List<FrontEndKind> candidates = override.map(List::of).orElse(AUTOMATIC);
    FrontEndKind best = candidates.getLast();
    Level bestLevel = Level.UNUSABLE;
    List<String> problems = new ArrayList<>();
    for (FrontEndKind kind : candidates) {
      KernelSupport support = probe.apply(kind);
      if (support.level() == Level.FULL) {
        return new FrontEndChoice(kind, true, "");
      }
      problems.addFirst(kind + ": " + support.problem());
      if (support.level().compareTo(bestLevel) < 0) {
        best = kind;
        bestLevel = support.level();
      }
    }
    return new FrontEndChoice(best, bestLevel != Level.UNUSABLE, String.join("; ", problems));
  }
}
