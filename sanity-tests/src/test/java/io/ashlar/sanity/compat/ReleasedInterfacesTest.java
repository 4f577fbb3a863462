package io.ashlar.sanity.compat;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The compiled product and the chart keep the interfaces of the last release. */
@Tag("server") // needs the class paths that deploy/dev/build writes
final class ReleasedInterfacesTest {
  @AutoClose private static ProductClasses product;

  @BeforeAll
  static void loadProduct() throws IOException {
    product = new ProductClasses(Release.checkout());
  }

  @Test
  void commandsAndFlags() throws Exception {
    InterfaceList.COMMANDS.assertKept(Release.latest(), CommandFacts.of(product));
  }

  @Test
  void controlProtocol() throws Exception {
    InterfaceList.CONTROL_PROTOCOL.assertKept(Release.latest(), ProtocolFacts.of(product));
  }

  @Test
  void chartValues() throws Exception {
    InterfaceList.CHART_VALUES.assertKept(
        Release.latest(), SchemaFacts.ofChart(Release.checkout()));
  }
}
