package io.ashlar.node.qos;

import io.ashlar.env.Clock;
import io.ashlar.env.Timers;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Samples the volumes attached to a node, on whichever loop they run, and applies the depth limit
 * that {@link DepthSearch} chooses. Public methods are thread-safe; the state belongs to one loop.
 */
public final class FairScheduler {
  private static final long WINDOW_NANOS = 50_000_000;

  /**
   * A volume that completes less in a window is idle or stalled. It is not limited, so that blocked
   * writes cannot hold up its reads and trims.
   */
  private static final int ACTIVE_UNITS_MIN = 4;

  private final Clock clock;
  private final Timers loop;
  private final boolean enabled;
  private final Map<FairDevice, FairDevice.Totals> totals = new LinkedHashMap<>();
  private final Map<FairDevice, Integer> limits = new HashMap<>();
  private final DepthSearch<FairDevice> search = new DepthSearch<>();
  private boolean sampling;

  public FairScheduler(Clock clock, Timers loop, boolean enabled) {
    this.clock = clock;
    this.loop = loop;
    this.enabled = enabled;
  }

  public void add(FairDevice volume) {
    loop.after(
        0,
        () -> {
          totals.put(volume, volume.totals());
          startWindow();
        });
  }

  public void remove(FairDevice volume) {
    loop.after(
        0,
        () -> {
          apply(volume, DepthSearch.UNLIMITED);
          totals.remove(volume);
          limits.remove(volume);
        });
  }

  private void startWindow() {
    if (enabled && !sampling && totals.size() > 1) {
      sampling = true;
      long startedAt = clock.nanos();
      loop.after(WINDOW_NANOS, () -> endWindow((clock.nanos() - startedAt) / 1e9));
    }
  }

  private void endWindow(double seconds) {
    Map<FairDevice, DepthSearch.Load> active = new LinkedHashMap<>();
    for (Map.Entry<FairDevice, FairDevice.Totals> volume : totals.entrySet()) {
      FairDevice.Totals now = volume.getKey().totals();
      FairDevice.Totals before = volume.setValue(now);
      long units = now.completed() - before.completed();
      if (units >= ACTIVE_UNITS_MIN) {
        double depth = (double) (now.depthSum() - before.depthSum()) / units;
        active.put(volume.getKey(), new DepthSearch.Load(units / seconds, depth));
      }
    }
    int limit = search.next(active);
    totals
        .keySet()
        .forEach(it -> apply(it, active.containsKey(it) ? limit : DepthSearch.UNLIMITED));
    sampling = false;
    startWindow();
  }

  private void apply(FairDevice volume, int limit) {
    if (limits.getOrDefault(volume, DepthSearch.UNLIMITED) != limit) {
      limits.put(volume, limit);
      volume.limitTo(limit);
    }
  }
}
