package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.CreatedBranch;
import io.ashlar.cli.client.generated.NewBranch;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.TrashView;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar branch}. */
@Command(
    name = "branch",
    mixinStandardHelpOptions = true,
    description = {
      "Clones an application's claims into another namespace.",
      "The new claims have the same names, hold the data of one instant, and store only their"
          + " changes. Deploy the application there afterwards.",
      "Example: ashlar branch shop pr-42 --selector app=db --expires 3d"
    })
public final class BranchCommand extends Verb {
  @Parameters(index = "0", paramLabel = "FROM", description = "The namespace of the claims.")
  private String from;

  @Parameters(index = "1", paramLabel = "INTO", description = "An existing namespace.")
  private String into;

  @Option(
      names = "--claim",
      paramLabel = "NAME",
      split = ",",
      description = "Only these claims. Default: all with an Ashlar volume.")
  private List<String> claims;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Only the claims with these labels.")
  private String selector;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description =
          "An age such as '2h ago', a time or a snapshot. Several claims need a group snapshot."
              + " Default: now.")
  private String at;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Delete the new claims after this time, such as 12h or 3d.")
  private String expires;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    CreatedBranch made =
        api.call(
            Operations.createBranch(
                NewBranch.builder()
                    .namespace(from)
                    .into(into)
                    .claims(claims)
                    .selector(selector)
                    .at(at)
                    .expiresIn(expires)
                    .build()));
    String content = made.instant().map(it -> "has the data of " + it).orElse("is branched");
    print(
        made,
        made.volumes().stream().map(it -> TrashView.text(it, content)).collect(Collectors.joining())
            + made.expires().map(it -> "The branch expires at " + it + ".\n").orElse(""));
  }
}
