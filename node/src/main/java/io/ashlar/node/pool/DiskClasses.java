package io.ashlar.node.pool;

import io.ashlar.model.DiskClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The pools of a node, as operators change them. Blocking; any thread but a loop. */
public interface DiskClasses {
  /** The open pools by class. The default class is always among them. */
  SortedMap<String, DiskChanges> pools();

  /** The pool of a class, which is created if the node has none. */
  DiskChanges pool(String diskClass) throws DiskRefusal, InterruptedException;

  /** The class that the rules give a blank disk. */
  default String classByRules(Path disk, long newFileBytes) throws IOException {
    return DiskClass.DEFAULT;
  }

  /** For a node that can have no other class. */
  static DiskClasses only(DiskChanges pool) {
    return new DiskClasses() {
      @Override
      public SortedMap<String, DiskChanges> pools() {
        return new TreeMap<>(Map.of(DiskClass.DEFAULT, pool));
      }

      @Override
      public DiskChanges pool(String diskClass) throws DiskRefusal {
        if (!diskClass.equals(DiskClass.DEFAULT)) {
          throw new DiskRefusal(DiskRefusal.Kind.INVALID, "this node has only the default class");
        }
        return pool;
      }
    };
  }
}
