package io.ashlar.protocol.replica;

import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Outcome;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/** Gets one response from any source that can give it, with bounded retries. Loop thread only. */
final class SourceQuery<T extends Message> {
  /** One a tick; enough to outlast a change of epoch or source. */
  private static final int RETRIES_MAX = 150;

  private final SweepTransfer transfer;
  private final long extent;
  private final Class<T> type;
  private final LongFunction<Message> request;
  private final BiConsumer<SourceLink, T> then;

  /** The sources whose index is unreadable here. */
  private final Set<Long> unable = new HashSet<>();

  private int retries;

  SourceQuery(
      SweepTransfer transfer,
      long extent,
      Class<T> type,
      LongFunction<Message> request,
      BiConsumer<SourceLink, T> then) {
    this.transfer = transfer;
    this.extent = extent;
    this.type = type;
    this.request = request;
    this.then = then;
  }

  void send() {
    send(Set.of(), this::giveUp);
  }

  /**
   * @param ifNone runs if no source besides the excluded ones responds
   */
  void send(Set<Long> excluded, Runnable ifNone) {
    Set<Long> skipped = new HashSet<>(excluded);
    skipped.addAll(unable);
    transfer.chooseSource(
        skipped,
        source ->
            source.send(
                request,
                response -> {
                  if (type.isInstance(response)) {
                    then.accept(source, type.cast(response));
                    return;
                  }
                  if (response instanceof Message.Done) {
                    unable.add(source.replica());
                  }
                  response.discard();
                  retry(() -> send(excluded, ifNone));
                }),
        ifNone);
  }

  void retry(Runnable step) {
    if (++retries > RETRIES_MAX) {
      giveUp();
    } else {
      transfer.later(step);
    }
  }

  private void giveUp() {
    transfer.fail(Outcome.REFUSED, "no source could serve extent " + extent);
  }
}
