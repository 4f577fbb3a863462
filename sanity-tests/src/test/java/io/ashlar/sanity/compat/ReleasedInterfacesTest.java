package io.ashlar.sanity.compat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The compiled product and the chart keep every released interface. */
@Tag("server") // needs the class paths that deploy/dev/build writes
final class ReleasedInterfacesTest {
  private static ProductClasses product;

  @BeforeAll
  static void loadProduct() throws IOException {
    product = new ProductClasses(Release.checkout());
  }

  @AfterAll
  static void unloadProduct() throws IOException {
    product.close();
  }

  @Test
  void commandsAndFlags() throws Exception {
    InterfaceList.COMMANDS.assertKeptBy(CommandFacts.of(product));
  }

  @Test
  void controlProtocol() throws Exception {
    InterfaceList.CONTROL_PROTOCOL.assertKeptBy(ProtocolFacts.of(product));
  }

  @Test
  void javaApi() throws Exception {
    InterfaceList.JAVA_API.assertKeptBy(JavaApiFacts.of(product));
  }

  @Test
  void chartValues() throws Exception {
    InterfaceList.CHART_VALUES.assertKeptBy(SchemaFacts.ofChart(Release.checkout()));
  }
}
