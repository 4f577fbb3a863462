package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.say;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Base of the scenarios that install the chart as the README does, with no values. */
abstract class DefaultsScenario extends KubernetesScenario {
  final String chart = kube.top().resolve("deploy/helm/ashlar").toString();

  /** Also makes the namespace kubectl's default. */
  final void installIn(String namespace, String... values) throws Exception {
    installation.installWithDefaults(
        chart, withoutWarmUpUnlessLarge(values), "--namespace", namespace, "--create-namespace");
    kube.kubectl("config", "set-context", "--current", "--namespace", namespace);
    installation.awaitReady();
  }

  /** Returns the output of a command that must fail. */
  static String refusal(ThrowingCallable command) {
    Throwable refused = catchThrowable(command);
    assertThat(refused).as("the refusal").isInstanceOf(IOException.class);
    say(refused.getMessage());
    return refused.getMessage();
  }

  /** Runs a finding's command, and confirms it. */
  final void follow(JsonNode finding) throws Exception {
    say(finding.path("message").asText() + "\n$ " + finding.path("command").asText());
    say(
        ashlar(
            (finding.path("command").asText().replaceFirst("ashlar ", "") + " --yes").split(" ")));
  }
}
