package io.ashlar.store.schedule;

import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Schedules the data reads and background work of one disk. The device's queue is kept to a window
 * of about 60 ms, or 10 ms while {@linkplain DiskSharing several volumes use it}. Clients may fill
 * it; beside them each other {@link IoClass} gets a fraction, but always one request, so none
 * starves. Within a class, volumes are served fairly, in sweeps of ascending offsets.
 *
 * <p>Log writes and index reads pass directly: the log bounds its own batches, and a client may
 * wait for any index page. Background work that causes them is admitted as a whole. Work that
 * writes has its own window, because behind a write cache its latency says nothing about reads.
 * Loop thread only.
 */
public final class DiskScheduler {
  private static final int ECANCELED = 125;
  private static final long TARGET_NANOS = 60_000_000;

  /** Background work stays limited for this long after a client's request. */
  private static final long CLIENT_GRACE_NANOS = 200_000_000;

  /** A request costs one unit, and one more for each transfer of this size. */
  private static final int UNIT_BYTES = 64 << 10;

  /** Bounds how many later requests can overtake one. */
  private static final int SWEEP_MAX = 128;

  /** The same for clients of a shared disk, where a sweep delays the other volumes. */
  private static final int SHARED_SWEEP_MAX = 4;

  /** Stands for work that belongs to no single volume. */
  private static final int NO_VOLUME = -1;

  private final Disk disk;
  private final MonitoredDisk device;
  private final Timers timers;
  private final DiskSharing sharing;
  private final Map<IoClass, Lane> reads = lanesOfOneWindow();
  private final Map<IoClass, Lane> writes = lanesOfOneWindow();
  private long clientsUntil;

  /**
   * @param device the device beneath {@code disk}, or the same object
   */
  public DiskScheduler(Disk disk, MonitoredDisk device, Timers timers) {
    this.disk = disk;
    this.device = device;
    this.timers = timers;
    this.sharing = new DiskSharing(device);
  }

  private Map<IoClass, Lane> lanesOfOneWindow() {
    AdaptiveWindow window = new AdaptiveWindow(TARGET_NANOS, 8, 32, 512);
    Map<IoClass, Lane> lanes = new EnumMap<>(IoClass.class);
    for (IoClass each : IoClass.values()) {
      lanes.put(each, new Lane(each, window));
    }
    return lanes;
  }

  /** For a disk without a write-back cache. */
  public static DiskScheduler of(Disk disk, Timers timers) {
    MonitoredDisk device = new MonitoredDisk(disk, timers);
    return new DiskScheduler(device, device, timers);
  }

  public MonitoredDisk device() {
    return device;
  }

  public DiskSharing sharing() {
    return sharing;
  }

  /** The disk without scheduling. */
  public Disk direct() {
    return disk;
  }

  public Disk diskFor(IoClass ioClass) {
    return diskFor(IoOwner.of(ioClass));
  }

  /** The disk with its reads scheduled. A cancelled read fails. */
  public Disk diskFor(IoOwner owner) {
    return diskFor(owner, NO_VOLUME);
  }

  /** The same for the reads of the replica with this number. */
  public Disk diskFor(IoOwner owner, int volume) {
    if (owner.ioClass() == IoClass.CLIENT && volume != NO_VOLUME) {
      sharing.usedBy(volume);
    }
    Lane lane = reads.get(owner.ioClass());
    return new ForwardingDisk(disk) {
      @Override
      public void read(long offsetBytes, ByteBuffer into, Disk.Callback done) {
        lane.submit(
            volume,
            new Job(
                owner,
                offsetBytes,
                into.remaining(),
                end -> disk.read(offsetBytes, into, end),
                done));
      }
    };
  }

  /**
   * Runs background work that writes in its turn, possibly inside the call.
   *
   * @param work runs its argument once, when it has ended
   */
  public void admit(IoClass ioClass, int bytes, Consumer<Runnable> work) {
    writes.get(ioClass).admit(bytes, work);
  }

  /** The same for work that reads. It must not wait for a scheduled read of its own class. */
  public void admitRead(IoClass ioClass, int bytes, Consumer<Runnable> work) {
    reads.get(ioClass).admit(bytes, work);
  }

  /** Notes client I/O that is not scheduled here. */
  public void clientActive() {
    clientsUntil = device.busyNanos() + CLIENT_GRACE_NANOS;
  }

  /** Whether a client has used the disk recently. */
  public boolean hasClients() {
    return device.busyNanos() < clientsUntil;
  }

  private record Job(
      IoOwner owner, long offset, int bytes, Consumer<Disk.Callback> start, Disk.Callback done) {
    int units() {
      return 1 + bytes / UNIT_BYTES;
    }
  }

  private final class Lane {
    private final IoClass ioClass;
    private final AdaptiveWindow window;
    private final FairQueue<Job> arrived = new FairQueue<>();
    private final ArrayDeque<Job> sweep = new ArrayDeque<>();
    private int inFlight;
    private boolean pumping;

    Lane(IoClass ioClass, AdaptiveWindow window) {
      this.ioClass = ioClass;
      this.window = window;
    }

    void admit(int bytes, Consumer<Runnable> work) {
      submit(
          NO_VOLUME,
          new Job(IoOwner.of(ioClass), 0, bytes, end -> work.accept(() -> end.done(0)), _ -> {}));
    }

    void submit(int volume, Job job) {
      if (sweep.isEmpty() && arrived.isEmpty()) {
        sweep.add(job);
      } else {
        arrived.add(volume, job.units(), job);
      }
      pump();
    }

    private void pump() {
      if (pumping) {
        return;
      }
      pumping = true;
      for (Job next = peek(); next != null && !device.isClosed(); next = peek()) {
        if (next.owner.cancelled().getAsBoolean()) {
          drop(sweep.poll());
        } else if (hasCapacity()) {
          start(sweep.poll());
        } else {
          break;
        }
      }
      pumping = false;
    }

    private Job peek() {
      if (sweep.isEmpty() && !arrived.isEmpty()) {
        List<Job> next = new ArrayList<>();
        int length = ioClass == IoClass.CLIENT && sharing.isShared() ? SHARED_SWEEP_MAX : SWEEP_MAX;
        while (next.size() < length && !arrived.isEmpty()) {
          next.add(arrived.remove());
        }
        next.sort(Comparator.comparingLong(Job::offset));
        sweep.addAll(next);
      }
      return sweep.peek();
    }

    private boolean hasCapacity() {
      if (inFlight == 0) {
        return true;
      }
      return hasClients() ? inFlight < window.limit() / ioClass.divisor : window.isOpen();
    }

    private void start(Job job) {
      int units = job.units();
      boolean shared = sharing.isShared();
      long startedAt = shared ? sharing.nanos() : device.busyNanos();
      if (ioClass == IoClass.CLIENT) {
        clientActive();
      }
      inFlight += units;
      window.started(units);
      job.start.accept(errno -> {
        inFlight -= units;
        if (shared) {
          window.completed(units, sharing.nanos() - startedAt, DiskSharing.QUEUE_NANOS);
        } else {
          window.completed(units, device.busyNanos() - startedAt);
        }
        pump();
        job.done.done(errno);
      });
    }

    private void drop(Job job) {
      timers.after(
          0,
          () -> {
            if (!device.isClosed()) {
              job.done.done(ECANCELED);
            }
          });
    }
  }
}
