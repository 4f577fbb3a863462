package io.ashlar.cli.command.diagnostics;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.UiProxy;
import io.ashlar.cli.client.generated.Identity;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar ui}. */
@Command(
    name = "ui",
    mixinStandardHelpOptions = true,
    description = {
      "Opens the web UI, signed in as you.",
      "Serves it on 127.0.0.1 until interrupted."
    })
public final class UiCommand extends Verb {
  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The local port. Default: any free one.")
  private int port;

  @Option(names = "--no-browser", description = "Only print the address.")
  private boolean noBrowser;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Identity me = api.call(Operations.whoami());
    try (UiProxy proxy = new UiProxy(api.connection(), port)) {
      out().println(proxy.url());
      out().flush();
      notes()
          .printf(
              "Signed in as %s (%s). Keep the address private. Press Ctrl-C to stop.%n",
              me.user(), me.role());
      String pod = System.getenv().getOrDefault("POD_NAME", "");
      String namespace = System.getenv().getOrDefault("POD_NAMESPACE", "");
      if (!pod.isEmpty() && !namespace.isEmpty()) {
        notes()
            .printf(
                "That address is in a pod. To reach it, run: kubectl port-forward -n %s %s %d%n",
                namespace, pod, URI.create(proxy.url()).getPort());
      } else if (!noBrowser && Terminal.console().isPresent()) {
        openBrowser(proxy.url());
      }
      Thread.currentThread().join();
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot listen on port %d: %s".formatted(port, failed.getMessage()),
          "Choose another --port.");
    }
  }

  /** Through a private file, because other users can read a command line. */
  private void openBrowser(String url) {
    try {
      Path page = Files.createTempFile("ashlar-ui", ".html");
      page.toFile().deleteOnExit();
      Files.writeString(page, "<meta http-equiv=\"refresh\" content=\"0;url=" + url + "\">");
      String opener = System.getProperty("os.name").startsWith("Mac") ? "open" : "xdg-open";
      new ProcessBuilder(opener, page.toString())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException unavailable) {
      notes().println("Open the address in a browser.");
    }
  }
}
