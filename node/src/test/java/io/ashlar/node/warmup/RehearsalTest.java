package io.ashlar.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Rng;
import io.ashlar.model.NodeId;
import io.ashlar.sys.BootClock;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsIdentity;
import io.ashlar.tls.TlsNames;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rehearsal that fails delays the recording and makes a slow cache, but fails nothing else. */
final class RehearsalTest {
  private static final NodeId NODE = new NodeId("node-1");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void goesThroughAndLeavesNothing(boolean encrypted) throws Exception {
    Optional<Tls> tls = encrypted ? Optional.of(nodeTls()) : Optional.empty();
    Rehearsal.run(
        folder,
        new Rehearsal.Surroundings(NODE, tls, "boot", BootClock::nanos, Rng.of(new Random(5)), 7));
    try (Stream<Path> left = Files.list(folder)) {
      assertThat(left).isEmpty();
    }
  }

  private static Tls nodeTls() throws Exception {
    X509Bundle authority =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle node =
        new CertificateBuilder()
            .subject("CN=node")
            .addSanDnsName(TlsNames.node(NODE.value()))
            .buildIssuedBy(authority);
    return new Tls(
        new TlsIdentity(
            Optional.of(node.getKeyPair().getPrivate()),
            List.of(node.getCertificate()),
            List.of(authority.getCertificate())));
  }
}
