package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Diagnosis;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.DiagnosisView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume diagnose}. */
@Command(
    name = "diagnose",
    mixinStandardHelpOptions = true,
    description = {
      "Tells why a volume is slow or stuck.",
      "Observes its I/O for two seconds, and adds no load of its own."
    })
final class VolumeDiagnose extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Diagnosis diagnosis = api.call(Operations.diagnoseVolume(volume));
    print(diagnosis, DiagnosisView.text(diagnosis));
  }
}
