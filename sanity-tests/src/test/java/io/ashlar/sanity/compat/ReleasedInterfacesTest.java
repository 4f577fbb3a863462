package io.ashlar.sanity.compat;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The compiled product and the chart keep every released interface. */
@Tag("server") // needs the class paths that deploy/dev/build writes
final class ReleasedInterfacesTest {
  @AutoClose private static ProductClasses product;

  @BeforeAll
  static void loadProduct() throws IOException {
    product = new ProductClasses(Release.checkout());
  }

  @ParameterizedTest
  @EnumSource
  void commandsAndFlags(Release release) throws Exception {
    InterfaceList.COMMANDS.assertKept(release, CommandFacts.of(product));
  }

  @ParameterizedTest
  @EnumSource
  void controlProtocol(Release release) throws Exception {
    InterfaceList.CONTROL_PROTOCOL.assertKept(release, ProtocolFacts.of(product));
  }

  @ParameterizedTest
  @EnumSource
  void chartValues(Release release) throws Exception {
    InterfaceList.CHART_VALUES.assertKept(release, SchemaFacts.ofChart(Release.checkout()));
  }
}
