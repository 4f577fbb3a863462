package io.ashlar.controller.api.volume;

import io.ashlar.controller.status.operation.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** operations.yaml says what the fields mean. */
record OperationJson(
    String id,
    String kind,
    List<Operation.Subject> volumes,
    String detail,
    String state,
    Optional<String> phase,
    Optional<String> started,
    long doneBytes,
    long totalBytes,
    Optional<String> waitingFor,
    Optional<String> failure,
    boolean cancellable,
    Optional<String> undo) {
  static OperationJson of(Operation operation) {
    Operation.Status status = operation.status();
    Optional<String> message = Optional.of(status.message()).filter(it -> !it.isEmpty());
    return new OperationJson(
        operation.id(),
        operation.kind().text(),
        operation.volumes(),
        operation.detail(),
        status.state().name().toLowerCase(Locale.ROOT),
        Optional.of(status.phase()).filter(_ -> operation.isRunning()),
        operation.startedMillis().map(it -> Instant.ofEpochSecond(it / 1000).toString()),
        status.doneBytes(),
        status.totalBytes(),
        message.filter(_ -> operation.isRunning()),
        message.filter(_ -> !operation.isRunning()),
        status.cancellable(),
        operation.undo());
  }
}
