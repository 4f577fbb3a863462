package io.ashlar.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.model.VolumeId;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class EngineEventsTest {
  @ParameterizedTest
  @CsvSource({
    "event=block_lost snapshot=0 extent=3, ERROR, DATA_LOST",
    "event=data_lost snapshot=0 block=3, ERROR, DATA_LOST",
    "event=out_of_space replica=1 node=n1, WARN, OUT_OF_SPACE",
    "event=tail_not_compared node=n1, WARN, TAIL_UNVERIFIED",
    "event=all_lost_power chosen=1 node=n1 of=1 common=1.1, WARN, TAIL_UNVERIFIED",
    "event=all_lost_power chosen=1 node=n1 of=2 common=1.1, WARN,",
    "event=member_removed replica=1 node=n1, WARN,",
    "event=coordinator from=SERVING to=FENCED epoch=3 reason=\"another coordinator\", WARN,",
    "event=coordinator from=CLOSING to=FENCED epoch=3 reason=\"closed\", INFO,",
    "event=member_refused reason=\"event=block_lost \", INFO,",
    "event=resync_done, INFO,"
  })
  void eventsAreLoggedUnchangedAtTheirSeverity(
      String event, String level, VolumeProblem.Kind kind) {
    VolumeProblems problems = new VolumeProblems(() -> 0);
    Logger logger = (Logger) LoggerFactory.getLogger("io.ashlar.events");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      new EngineEvents(problems).accept(new VolumeId("vol-a"), event);
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .map(line -> line.getLevel() + " " + line.getFormattedMessage())
        .containsExactly(level + " volume=vol-a " + event);
    assertThat(problems.current(Map.of()))
        .map(VolumeProblem::getKind)
        .isEqualTo(Stream.ofNullable(kind).toList());
  }
}
