package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code ashlar backup target}. */
@Command(
    name = "target",
    mixinStandardHelpOptions = true,
    description = "Manages the buckets and directories that hold backups.",
    subcommands = {
      NamedResource.Listing.class,
      NamedResource.Get.class,
      TargetCommands.Put.class,
      TargetCommands.Sync.class,
      TargetCommands.Delete.class
    })
final class TargetCommands extends NamedResource {
  private static final View VIEW =
      FieldsView.of(
          "NAME=/name",
          "URL=/spec/url",
          "READ-ONLY=/spec/readOnly",
          "STATE=/state",
          "MESSAGE=/message");

  TargetCommands() {
    super("target", "/backup-targets", VIEW);
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a target. Its backups stay in the bucket or directory.")
  static final class Delete extends Removal {}

  abstract static class TargetVerb extends JobVerb {
    @ParentCommand NamedResource resource;

    @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
    String name;

    final void await(Api api) throws Failure, InterruptedException {
      JsonNode target =
          follow(api, resource.path(name), "listing", it -> is(it, "state", "pending"));
      if (is(target, "state", "unavailable")) {
        throw failure(
            "target " + name + " is saved, but unavailable",
            target,
            "Fix the cause and repeat the command.");
      }
      print(target, VIEW);
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates or replaces a target, and checks it from a node.",
        "Example: ashlar backup target set offsite s3://backups/prod --region eu-west-1 --secret"
            + " ashlar-backup"
      })
  static final class Put extends TargetVerb {

    @Parameters(
        index = "1",
        paramLabel = "URL",
        description = "s3://BUCKET/PREFIX, or file:///PATH on every node.")
    private String url;

    @Option(
        names = "--endpoint",
        paramLabel = "URL",
        description = "Of an S3 server other than AWS.")
    private String endpoint;

    @Option(names = "--region", paramLabel = "NAME", description = "The bucket's region.")
    private String region;

    @Option(
        names = "--secret",
        paramLabel = "NAME",
        description =
            "Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without Kubernetes, a file of"
                + " KEY=VALUE lines on the controllers.")
    private String secret;

    @Option(
        names = "--workload-identity",
        description = "Use the node daemons' identity instead of a secret.")
    private boolean workloadIdentity;

    @Option(
        names = "--endpoint-ca",
        paramLabel = "FILE",
        description = "Certificates to trust for the endpoint, in PEM.")
    private Path ca;

    @Option(names = "--virtual-hosted", description = "Put the bucket in the endpoint's host name.")
    private boolean virtualHosted;

    @Option(names = "--read-only", description = "Only restore from it.")
    private boolean readOnly;

    @Option(
        names = "--allow-cross-namespace-restore",
        description = "Let claims restore other namespaces' backups.")
    private boolean allowCrossNamespaceRestore;

    @Option(
        names = "--rate",
        paramLabel = "SIZE",
        description = "Bytes a second for each transfer; 0 is no limit. Default: 200Mi.")
    private String rate;

    @Option(
        names = "--poll-seconds",
        paramLabel = "N",
        description = "How often to look for other clusters' backups. Default: 60.")
    private Integer pollSeconds;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      ObjectNode spec =
          object()
              .put("url", url)
              .put("endpoint", endpoint)
              .put("region", region)
              .put("secret", secret)
              .put("workloadIdentity", workloadIdentity)
              .put("virtualHosted", virtualHosted)
              .put("readOnly", readOnly)
              .put("allowCrossNamespaceRestore", allowCrossNamespaceRestore)
              .put("rate", rate)
              .put("pollSeconds", pollSeconds);
      try {
        spec.put("ca", ca == null ? "" : Files.readString(ca));
      } catch (IOException unreadable) {
        throw new Failure(
            Failures.WRONG_USAGE,
            "cannot read " + ca + ": " + unreadable,
            "Give --endpoint-ca a PEM file.");
      }
      var _ = api.ask("PUT", resource.path(name), spec);
      await(api);
    }
  }

  @Command(
      name = "sync",
      mixinStandardHelpOptions = true,
      description = "Checks a target and rereads its list of backups now.")
  static final class Sync extends TargetVerb {

    @Override
    void run(Api api) throws Failure, InterruptedException {
      var _ = api.ask("POST", resource.path(name) + "/sync", null);
      await(api);
    }
  }
}
