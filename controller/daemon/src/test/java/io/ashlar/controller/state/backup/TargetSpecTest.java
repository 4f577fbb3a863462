package io.ashlar.controller.state.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.Sha256;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TargetSpecTest {
  private static TargetSpec spec(String fields) {
    return new RecordCodec<>(TargetSpec.class).read(("{" + fields + "}").replace('\'', '"'));
  }

  @Test
  void theFingerprintOfAReleasedSpecIsUnchanged() {
    String released =
        "TargetSpec[url=file:///a, endpoint=, region=, ca=, secret=, rate=, workloadIdentity=false,"
            + " virtualHosted=false, readOnly=false, allowCrossNamespaceRestore=false,"
            + " pollSeconds=60]";
    assertThat(Sha256.hex(released))
        .startsWith(spec("'url':'file:///a','encrypted':false").fingerprint())
        .doesNotStartWith(spec("'url':'file:///a','encrypted':true").fingerprint());
  }

  @Test
  void optionsThatWouldBeIgnoredAreRefused() {
    String s3 = "'url':'s3://bucket','region':'r','secret':'s',";
    Map.of(
            "'url':'azure://container','secret':'s'",
            "needs the endpoint",
            "'url':'file:///a','serverSideEncryption':'AES256'",
            "only for S3",
            s3 + "'serverSideEncryption':'rot13'",
            "use AES256",
            s3 + "'kmsKeyId':'k'",
            "kmsKeyId needs",
            s3 + "'asOf':'yesterday'",
            "invalid asOf",
            s3 + "'asOf':'2026-03-01T12:00:00+02:00'",
            "must be readOnly")
        .forEach((fields, reason) ->
            assertThatThrownBy(spec(fields)::validate).hasMessageContaining(reason));
  }
}
