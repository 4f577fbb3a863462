package io.ashlar.controller.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CredentialsTest {
  @ParameterizedTest
  @CsvSource({
    "url,s3://bucket/team@site/a,s3://bucket/team@site/a",
    "endpoint,https://[::1]:9000/s3,https://[::1]:9000/s3",
    "url,s3://KEY:pa/ss@word@bucket/a,s3://[redacted]@bucket/a",
    "endpoint,https://TOKEN@host,https://[redacted]@host",
    "endpoint,KEY:password@host,[redacted]@host",
    "endpoint,https://host/?signature=abc,https://host/?[redacted]",
    "secret,backup-keys,backup-keys",
    "keySecret,/etc/ashlar/Key_1,/etc/ashlar/Key_1",
    "secret,AWS_SECRET_ACCESS_KEY=abc,[redacted]",
    "keySecret,q83vEjRWeJCrze8SNFZ4kA==,[redacted]"
  })
  void onlyCredentialsAreRemoved(String field, String given, String logged) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put(field, given);
    assertThat(Credentials.removedFrom(body).get(field).asText()).isEqualTo(logged);
  }
}
