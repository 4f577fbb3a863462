package io.ashlar.sanity.bench;

import static io.ashlar.sanity.cluster.Report.line;

/** Renders the pod benchmark's speeds as an SVG: one bar chart per cell, each on its own scale. */
final class SpeedChart {
  private static final int COLUMNS = 2;
  private static final int PANEL_WIDTH = 440;
  private static final int LABEL_WIDTH = 120;
  private static final int BAR_WIDTH_MAX = 250;
  private static final int LINE_HEIGHT = 17;

  private SpeedChart() {}

  static String render(Results results) {
    StringBuilder panels = new StringBuilder();
    int top = LINE_HEIGHT;
    int bottom = top;
    for (int i = 0; i < results.cells().size(); i++) {
      Cell cell = results.cells().get(i);
      if (i % COLUMNS == 0) {
        top = bottom;
      }
      panels.append(
          line(
              "<g transform='translate(%d %d)'>%n%s</g>%n",
              (i % COLUMNS) * PANEL_WIDTH, top, panel(results, cell)));
      bottom = Math.max(bottom, top + (results.subjects(cell).size() + 2) * LINE_HEIGHT);
    }
    return line(
        """
        <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>
        <title>Speed by workload; longer bars are better</title>
        <rect width='100%%' height='100%%' fill='white'/>
        %s</svg>
        """,
        COLUMNS * PANEL_WIDTH, bottom, panels);
  }

  private static String panel(Results results, Cell cell) {
    double fastest =
        results.subjects(cell).stream()
            .mapToDouble(subject -> results.speed(cell, subject))
            .max()
            .orElseThrow();
    StringBuilder svg =
        new StringBuilder(
            line("<text x='10' y='8' font-weight='bold'>%s</text>%n", cell.titleWithUnit()));
    int y = 0;
    for (Subject subject : results.subjects(cell)) {
      double speed = results.speed(cell, subject);
      long width = Math.round(BAR_WIDTH_MAX * speed / fastest);
      y += LINE_HEIGHT;
      svg.append(
          line(
              """
              <g transform='translate(%d %d)'><text x='-6' y='11' text-anchor='end'>%s</text>\
              <rect width='%d' height='13' fill='%s'/><text x='%d' dx='5' y='11'>%,.0f</text></g>
              """,
              LABEL_WIDTH, y, subject.title(), width, colour(subject), width, speed));
    }
    return svg.toString();
  }

  private static String colour(Subject subject) {
    return switch (subject.product) {
      case RAW -> "#999999";
      case ASHLAR -> "#0072b2";
      case RELEASE -> "#9ccbe8";
      case QEMU -> "#e69f00";
      case CEPH -> "#d55e00";
    };
  }
}
