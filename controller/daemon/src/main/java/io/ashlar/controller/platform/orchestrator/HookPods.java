package io.ashlar.controller.platform.orchestrator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The pods that have snapshot hooks. Blocks, and refuses as unreachable if the orchestrator fails.
 */
public interface HookPods {
  String PRE = "ashlar.io/pre-snapshot";
  String POST = "ashlar.io/post-snapshot";
  String TIMEOUT = "ashlar.io/hook-timeout";

  /**
   * @param container in which its hooks run
   * @param permitted whether its namespace has opted in
   */
  record HookPod(
      String namespace,
      String name,
      String uid,
      String container,
      Map<String, String> annotations,
      boolean permitted) {}

  /** The running ones that use the claim. */
  List<HookPod> using(String namespace, String claim);

  /** Those whose post hook is due. May be out of date. */
  List<HookPod> marked();

  /** A consistent read. Empty if the pod has no mark, or no longer runs. */
  Optional<String> markOf(HookPod pod);

  void mark(HookPod pod, String token);

  /** Does nothing if the pod has another mark. */
  void unmark(HookPod pod, String token);

  /** Returns how the command failed, or empty. Refuses if it may not have started. */
  Optional<String> exec(HookPod pod, List<String> command, Duration timeout);
}
