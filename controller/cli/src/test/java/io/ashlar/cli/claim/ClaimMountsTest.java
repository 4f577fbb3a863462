package io.ashlar.cli.claim;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ClaimMountsTest {
  @Test
  void aPathIsTranslatedByTheMountAboveIt() throws IOException {
    JsonNode pods =
        new YAMLMapper()
            .readTree(
                """
                items:
                - spec:
                    volumes:
                    - {name: a, persistentVolumeClaim: {claimName: data}}
                    - {name: b, persistentVolumeClaim: {claimName: logs}}
                    containers:
                    - volumeMounts:
                      - {name: a, mountPath: /data/}
                      - {name: a, mountPath: /srv, subPath: www}
                      - {name: a, mountPath: /twice, subPath: one}
                      - {name: b, mountPath: /logs}
                    - volumeMounts: [{name: a, mountPath: /twice, subPath: two}]
                """);
    assertThat(ClaimMounts.inVolume(pods, "data", "/data/a/b")).contains("/a/b");
    assertThat(ClaimMounts.inVolume(pods, "data", "/data")).contains("/");
    assertThat(ClaimMounts.inVolume(pods, "data", "/srv/index")).contains("/www/index");
    assertThat(ClaimMounts.inVolume(pods, "data", "/database/a")).isEmpty();
    assertThat(ClaimMounts.inVolume(pods, "data", "/logs/a")).isEmpty();
    assertThat(ClaimMounts.inVolume(pods, "data", "/twice/a")).isEmpty();
  }
}
