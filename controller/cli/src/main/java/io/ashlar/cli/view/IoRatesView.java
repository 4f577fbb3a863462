package io.ashlar.cli.view;

import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** I/O rates as text. */
public final class IoRatesView implements View<IoRates> {
  @Override
  public List<String> columns() {
    return List.of(
        "VOLUME",
        "NODE",
        "READ IOPS",
        "READ/s",
        "READ LAT",
        "WRITE IOPS",
        "WRITE/s",
        "WRITE LAT",
        "FLUSH LAT",
        "ERRORS",
        "LIMIT WAIT");
  }

  @Override
  public List<String> row(IoRates rates) {
    List<String> cells = new ArrayList<>(List.of(rates.volume(), rates.node()));
    for (IoRates.Rate rate : List.of(rates.read(), rates.write())) {
      cells.add(Long.toString(Math.round(rate.iops())));
      cells.add(ByteSizes.text(rate.bytesPerSecond()));
      cells.add(latency(rate));
    }
    cells.add(latency(rates.flush()));
    cells.add(Long.toString(rates.errors()));
    cells.add(rates.limitMillis() == 0 ? "-" : millis(rates.limitMillis()));
    return cells;
  }

  private static String latency(IoRates.Rate rate) {
    return rate.iops() == 0 ? "-" : millis(rate.latencyMillis());
  }

  private static String millis(double millis) {
    return String.format(Locale.ROOT, "%.2f ms", millis);
  }
}
