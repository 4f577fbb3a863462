package io.ashlar.controller.directory.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.directory.SignedNames;
import io.ashlar.model.NodeId;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class JoinTokenTest {
  private final SignedNames secret = new SignedNames(new byte[SignedNames.SECRET_BYTES]);

  @Test
  void aReleasedTokenIsValidAndNeverExpires() {
    assertThat(JoinToken.verify(secret.tokenOf(new NodeId("node1")).orElseThrow(), secret))
        .contains(new JoinToken("node1", 0, 0));
  }

  @Test
  void aTokenIsReadBackAndNoChangeOfItIsValid() {
    Random random = new Random(1);
    String alphabet = "0123456789abZ.:-_ ";
    for (int i = 0; i < 2000; i++) {
      JoinToken token =
          new JoinToken(
              "node" + random.nextInt(100), random.nextInt(3) * 1_000_000_000L, random.nextInt(3));
      String text = token.signedWith(secret);
      assertThat(JoinToken.verify(text, secret)).contains(token);
      int at = random.nextInt(text.length());
      String changed =
          text.substring(0, at)
              + alphabet.charAt(random.nextInt(alphabet.length()))
              + text.substring(at + random.nextInt(2));
      assertThat(JoinToken.verify(changed, secret).isPresent())
          .as(changed)
          .isEqualTo(changed.equals(text));
    }
  }
}
