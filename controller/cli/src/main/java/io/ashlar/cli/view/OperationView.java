package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.OperationVolume;
import io.ashlar.cli.support.Program;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Operations as text. */
public final class OperationView implements View<Operation> {
  @Override
  public List<String> columns() {
    return List.of("ID", "VOLUMES", "PHASE", "PROGRESS", "MESSAGE");
  }

  @Override
  public List<String> row(Operation operation) {
    List<OperationVolume> volumes = operation.volumes();
    return List.of(
        operation.id(),
        volumes.getFirst().name() + (volumes.size() > 1 ? " +" + (volumes.size() - 1) : ""),
        operation.phase().orElse(operation.state().text()),
        progress(operation),
        operation.failure().or(() -> waiting(operation)).orElse(operation.detail()));
  }

  @Override
  public String details(Operation operation) {
    Details lines =
        new Details()
            .add("ID", operation.id())
            .add("Operation", (operation.kind().text() + " " + operation.detail()).strip())
            .add("Volumes", names(operation.volumes()))
            .add("State", operation.state().text());
    operation.started().ifPresent(it -> lines.add("Started", it));
    operation.phase().ifPresent(it -> lines.add("Phase", it).add("Progress", progress(operation)));
    operation.waitingFor().ifPresent(it -> lines.add("Waiting for", it));
    operation.failure().ifPresent(it -> lines.add("Reason", it));
    operation.undo().ifPresent(it -> lines.add("Undo", Program.name() + " " + it));
    return lines.text();
  }

  public static String names(List<OperationVolume> volumes) {
    return volumes.stream().map(OperationVolume::name).sorted().collect(Collectors.joining(", "));
  }

  public static Optional<String> waiting(Operation operation) {
    return operation.waitingFor().map(it -> "waiting for: " + it);
  }

  /** A sentence about the outcome, and how to undo it. */
  public static String outcome(Operation operation, String sentence) {
    return Terminal.printable(sentence)
        + "\n"
        + operation
            .undo()
            .map(it -> "To undo this: %s %s\n".formatted(Program.name(), Terminal.printable(it)))
            .orElse("");
  }

  private static String progress(Operation operation) {
    if (operation.totalBytes() == 0) {
      return "-";
    }
    double fraction = (double) operation.doneBytes() / operation.totalBytes();
    return ProgressLine.withBar(fraction, (int) (100 * fraction) + "%");
  }
}
