package io.ashlar.node.pool;

import io.ashlar.model.DiskClass;
import io.ashlar.node.pool.DiskChanges.State;
import io.ashlar.node.pool.DiskChanges.View;
import io.ashlar.node.pool.DiskRefusal.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/** Takes each disk command to the pool that it concerns. Blocking; any thread but a loop. */
public final class DiskRouter {
  /**
   * @param diskClass empty for a device that is not one of the node's disks
   */
  public record Listed(String diskClass, View disk) {}

  private final DiskClasses classes;
  private final ReentrantLock changing = new ReentrantLock();

  public DiskRouter(DiskClasses classes) {
    this.classes = classes;
  }

  public List<Listed> list() throws InterruptedException {
    List<Listed> all = new ArrayList<>();
    for (Map.Entry<String, DiskChanges> pool : classes.pools().entrySet()) {
      pool.getValue()
          .list()
          .forEach(it -> all.add(new Listed(it.id().isEmpty() ? "" : pool.getKey(), it)));
    }
    // One pool may have left out what another has taken since.
    Set<Path> taken =
        all.stream()
            .map(Listed::disk)
            .filter(it -> it.state() != State.LEFT_OUT)
            .map(View::path)
            .collect(Collectors.toSet());
    all.removeIf(it -> it.disk.id().isEmpty() && taken.contains(it.disk.path()));
    return all;
  }

  /**
   * @param wanted if empty, a disk of this node keeps its class, and the rules decide for any other
   */
  public Listed add(Path path, long fileBytes, boolean erase, Optional<String> wanted)
      throws DiskRefusal, InterruptedException {
    lock();
    try {
      Optional<String> former = classes.pool(DiskClass.DEFAULT).classAt(path);
      Optional<DiskChanges> formerPool = former.map(it -> classes.pools().get(it));
      boolean removed = formerPool.filter(it -> it.wasRemoved(path)).isPresent();
      boolean included = formerPool.isPresent() && formerPool.get().includes(path);
      Optional<String> kept = former.filter(_ -> included || !(removed || erase));
      String name =
          wanted.or(() -> kept).isPresent()
              ? wanted.or(() -> kept).get()
              : byRules(path, fileBytes);
      if (kept.isPresent() && !kept.get().equals(name)) {
        throw new DiskRefusal(
            Kind.WRONG_STATE,
            included
                ? "%s is a disk of class %s: drain and remove it before you add it to class %s"
                : "%s is a disk of class %s and may hold replicas: add it to that class, or pass"
                    + " --erase to give it to class %s",
            path,
            kept.get(),
            name);
      }
      boolean reclassed = removed && !former.get().equals(name);
      return new Listed(name, classes.pool(name).add(path, fileBytes, erase || reclassed));
    } finally {
      changing.unlock();
    }
  }

  private String byRules(Path path, long fileBytes) throws DiskRefusal {
    try {
      return classes.classByRules(path, fileBytes);
    } catch (IOException failed) {
      throw new DiskRefusal(
          Kind.WRONG_STATE,
          "cannot tell the class of %s: %s; name it with --class",
          path,
          failed.getMessage());
    }
  }

  public Listed drain(long id, boolean drain) throws DiskRefusal, InterruptedException {
    String name = classOf(id);
    return new Listed(name, classes.pool(name).drain(id, drain));
  }

  public void remove(long id) throws DiskRefusal, InterruptedException {
    lock();
    try {
      classes.pool(classOf(id)).remove(id);
    } finally {
      changing.unlock();
    }
  }

  /** The default pool reports a disk that is unknown. */
  private String classOf(long id) throws InterruptedException {
    for (Map.Entry<String, DiskChanges> pool : classes.pools().entrySet()) {
      if (pool.getValue().includes(id)) {
        return pool.getKey();
      }
    }
    return DiskClass.DEFAULT;
  }

  private void lock() throws DiskRefusal {
    if (!changing.tryLock()) {
      throw new DiskRefusal(
          Kind.IN_PROGRESS, "another disk is being added or removed: wait for it");
    }
  }
}
