package io.ashlar.cli.view;

import java.util.List;

/** Lays out text in columns. */
public final class Tables {
  private Tables() {}

  /** Pads each column to its widest cell. */
  public static String aligned(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(Terminal.printable(row.get(i)))
            .repeat(' ', widths[i] - row.get(i).length() + 2);
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  static String orDash(String cell) {
    return cell.isEmpty() ? "-" : cell;
  }
}
