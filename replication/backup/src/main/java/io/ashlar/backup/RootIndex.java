package io.ashlar.backup;

import java.util.List;
import java.util.SortedMap;

/**
 * The top of a backup's tree. Component names are part of the repository format.
 *
 * @param ancestors the parent, its parent and so on, possibly cut short
 * @param sections the name of each section's index; a child has every section of its parent
 */
record RootIndex(List<String> ancestors, SortedMap<Integer, String> sections) {
  static final int ANCESTORS_MAX = 256;
}
