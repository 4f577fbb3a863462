package io.ashlar.controller.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class SignedNamesTest {
  private final SignedNames tokens = new SignedNames(secret(1));

  private static byte[] secret(int fill) {
    byte[] secret = new byte[SignedNames.SECRET_BYTES];
    Arrays.fill(secret, (byte) fill);
    return secret;
  }

  private static String token(SignedNames tokens, String node) {
    return tokens.tokenOf(new NodeId(node)).orElseThrow();
  }

  @Test
  void aTokenIsOfItsNodeForEveryControllerWithTheSecret() {
    String token = token(tokens, "rack-1.node_2");

    assertThat(new SignedNames(secret(1)).nodeOf(token)).contains(new NodeId("rack-1.node_2"));
    assertThat(token(tokens, "rack-1.node_2")).isEqualTo(token);
  }

  @Test
  void whatTheSecretHasNotSignedIsNobodys() {
    String token = token(tokens, "n1");

    assertThat(new SignedNames(secret(2)).nodeOf(token)).isEmpty();
    assertThat(tokens.nodeOf(token.replace("n1:", "n2:"))).isEmpty();
    assertThat(tokens.nodeOf(token.substring(0, token.length() - 1))).isEmpty();
    assertThat(tokens.nodeOf(token + "A")).isEmpty();
    assertThat(tokens.nodeOf("n1:")).isEmpty();
    assertThat(tokens.nodeOf("n1")).isEmpty();
    assertThat(tokens.nodeOf("")).isEmpty();
    assertThat(tokens.nodeOf(":::::")).isEmpty();
  }
}
