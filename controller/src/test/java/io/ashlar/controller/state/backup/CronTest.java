package io.ashlar.controller.state.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CronTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @daily           | UTC           | 2027-01-01T00:00:00Z | 2027-01-02T00:00:00Z
          @every 90m       | UTC           | 2027-01-01T00:10:00Z | 2027-01-01T01:30:00Z
          5/20 9-17 * * 7  | UTC           | 2027-01-01T00:00:00Z | 2027-01-03T09:05:00Z
          0 0 13 * MON,tue | UTC           | 2027-01-12T00:00:00Z | 2027-01-13T00:00:00Z
          0 0 29 feb *     | UTC           | 2096-03-01T00:00:00Z | 2104-02-29T00:00:00Z
          30 2 * * *       | Europe/Berlin | 2027-03-28T00:00:00Z | 2027-03-28T01:30:00Z
          30 2 * * *       | Europe/Berlin | 2027-10-31T00:30:00Z | 2027-11-01T01:30:00Z
          """)
  void findsTheNextTime(String cron, String zone, Instant after, Instant next) {
    assertThat(Cron.parse(cron, zone).nextMillis(after.toEpochMilli()))
        .isEqualTo(next.toEpochMilli());
  }

  @Test
  void randomExpressionsAreRejectedOrGiveTheFirstMatch() {
    String[] terms = "* * * * * 2 3 31 */7 1-5 1,6 0 5-1 */0 - , jan 99999999999".split(" ");
    Random random = new Random(1);
    int valid = 0;
    for (int round = 0; round < 1000; round++) {
      String text =
          random.ints(5, 0, terms.length).mapToObj(i -> terms[i]).collect(Collectors.joining(" "));
      long after = random.nextLong(1L << 41);
      try {
        Cron cron = Cron.parse(text, "UTC");
        long next = cron.nextMillis(after);
        assertThat(next)
            .as(text)
            .isGreaterThan(after)
            .isEqualTo(cron.nextMillis(random.nextLong(after, next)));
        valid++;
      } catch (IllegalArgumentException rejected) {
        assertThat(rejected).hasMessageStartingWith("invalid cron");
      }
    }
    assertThat(valid).isGreaterThan(30);
  }
}
