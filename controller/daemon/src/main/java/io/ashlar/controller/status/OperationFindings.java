package io.ashlar.controller.status;

import io.ashlar.controller.status.operation.Operation;
import io.ashlar.controller.status.operation.StallDetector;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Operations that make no progress: a finding for each that holds pods, and one for each other
 * kind. Pure.
 */
final class OperationFindings {
  private OperationFindings() {}

  static List<Finding> of(List<Operation> stalled) {
    return stalled.stream()
        .collect(
            Collectors.groupingBy(
                it -> it.holdsPods() ? it.id() : it.kind().text(),
                TreeMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(OperationFindings::finding)
        .toList();
  }

  private static Finding finding(List<Operation> alike) {
    Operation first = alike.getFirst();
    Operation.Status status = first.status();
    List<Finding.Subject> volumes =
        alike.stream()
            .flatMap(it -> it.volumes().stream())
            .map(it -> new Finding.Subject(it.id(), it.name()))
            .distinct()
            .toList();
    String message =
        "Operation %s has made no progress in the phase %s for %d minutes%s.%s%s"
            .formatted(
                first.id(),
                status.phase(),
                StallDetector.LIMIT.toMinutes(),
                first.holdsPods() ? ", and its pods cannot start" : "",
                status.message().isEmpty() ? "" : " It waits for: " + status.message() + ".",
                alike.size() == 1
                    ? ""
                    : " Others of its kind that are stalled: " + (alike.size() - 1) + ".");
    Optional<Action> cancel = cancellation(first);
    return new Finding(
        first.holdsPods() ? Finding.Severity.CRITICAL : Finding.Severity.WARNING,
        FindingCode.OPERATION_STALLED,
        message,
        "It continues once the cause is removed." + (status.cancellable() ? " To give it up:" : ""),
        cancel
            .filter(_ -> status.cancellable())
            .map(Action::command)
            .orElse("ashlar operation get " + first.id()),
        volumes,
        volumes.size(),
        cancel.stream().toList());
  }

  private static Optional<Action> cancellation(Operation operation) {
    if (operation.status().cancellable()) {
      return Optional.of(Action.Verb.OPERATION_CANCEL.with(operation.id()));
    }
    return operation
        .forcedLoss()
        .filter(_ -> operation.holdsPods())
        .map(Action.Verb.OPERATION_CANCEL.with(operation.id(), "--force")::warning);
  }
}
