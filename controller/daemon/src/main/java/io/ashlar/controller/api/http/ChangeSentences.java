package io.ashlar.controller.api.http;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the changes that users make through the API, for events. Pure. */
final class ChangeSentences {
  private static final Pattern OPTIONAL = Pattern.compile("\\[([^]]*)]");
  private static final Pattern FIELD = Pattern.compile("\\{\\??(\\w+)}");

  /**
   * By method and path. A part in brackets is left out unless all its fields are given and not
   * false; {@code {?flag}} prints nothing.
   */
  private static final Map<String, String> TEMPLATES =
      Map.ofEntries(
          entry(
              "POST /volumes",
              "Created volume {name}[ from snapshot {fromSnapshot}][ from volume {fromVolume}]"),
          entry(
              "PATCH /volumes/{volume}",
              "Changed the volume[, to a size of {sizeBytes} bytes][, setting {parameters}][, to"
                  + " roll back to snapshot {rollbackTo}][, promoting its replica on {promote}]["
                  + " without a fence{?userIsGone}]"),
          entry("POST /volumes/{volume}/repair", "Started to check or repair the file system"),
          entry(
              "POST /volumes/{volume}/verify",
              "Started to verify the replicas[, keeping the one on {keep}]"),
          entry("DELETE /volumes/{volume}", "Deleted volume {volume}"),
          entry(
              "POST /volumes/{volume}/cancel-rollback",
              "Cancelled the rollback[ by force{?force}]"),
          entry(
              "DELETE /volumes/{volume}/attachments/{node}",
              "The volume was detached from node {node}[ with force={force}]"),
          entry("POST /recovery/declare-restore", "Declared a restore of the metadata store"),
          entry("POST /recovery/confirm-time", "Confirmed the cluster's time"),
          entry(
              "POST /recovery/hand-over",
              "Handed the history of namespace {namespace} to its tenants"),
          entry("POST /branches", "Branched the claim into another namespace"),
          entry("POST /rewinds", "Started a rewind to snapshot {to}"),
          entry("POST /replacements", "Started a restore that replaces the volume"),
          entry("POST /operations/{operation}/cancel", "Cancelled operation {operation}"),
          entry("POST /volumes/{volume}/rewind", "Started a rewind to snapshot {to}"),
          entry(
              "POST /volumes/{volume}/rewind-copy",
              "Created {name} from an earlier state of the volume"),
          entry("POST /trash/{volume}/restore", "Restored {volume} from the trash"),
          entry("DELETE /trash/{volume}", "Purged {volume} from the trash"),
          entry("POST /snapshots", "Took snapshot {name}"),
          entry("POST /group-snapshots", "Took group snapshot {name} of {volumes}"),
          entry("DELETE /snapshots/{snapshot}", "Deleted snapshot {snapshot}"),
          entry("PATCH /nodes/{node}", "Set node {node} to {scheduling}"),
          entry("DELETE /nodes/{node}", "Deleted node {node}"),
          entry(
              "POST /nodes/{node}/revoke",
              "Revoked the credentials of node {node}[, except its certificate{?tokensOnly}]"),
          entry("POST /authority/rotate", "Started to replace the certificate authority"),
          entry("POST /nodes/{node}/adoption", "Had the disks of node {node} adopted"),
          entry(
              "POST /nodes/{node}/acknowledge-disks",
              "Acknowledged the absent and reverted disks of node {node}"),
          entry("PUT /recovery/cluster-id", "Set the cluster's id[ to {id}]"),
          entry("POST /nodes/{node}/token", "Issued a token for node {node}"),
          entry(
              "POST /nodes/{node}/disks", "Added disk {path} to node {node}[, erasing it{?erase}]"),
          entry(
              "PATCH /nodes/{node}/disks/{disk}",
              "Changed disk {disk} of node {node}[, to drain it{?draining}]"),
          entry("DELETE /nodes/{node}/disks/{disk}", "Removed disk {disk} from node {node}"),
          entry("POST /backups", "Started backup {name}[ to target {target}]"),
          entry("DELETE /backups/{backup}", "Deleted backup {backup}"),
          entry("POST /backups/{backup}/verify", "Started to verify backup {backup}"),
          entry(
              "POST /restores",
              "Started a restore[ of backup {backup}][ into volume {name}][ for claim {claim}][,"
                  + " with key Secret {keySecret}]"),
          entry(
              "POST /demotions",
              "Started to demote {volumes}[ to target {target}][, with key Secret {keySecret}]"),
          entry(
              "PUT /backup-targets/{name}",
              "Saved backup target {name}[ at {url}][ on {endpoint}][ in region {region}][, with"
                  + " Secret {secret}][, with workload identity{?workloadIdentity}][,"
                  + " read-only{?readOnly}][, allowing restores across"
                  + " namespaces{?allowCrossNamespaceRestore}]"),
          entry("DELETE /backup-targets/{name}", "Removed backup target {name}"),
          entry(
              "PUT /schedules/{name}",
              "Saved schedule {name}, which runs at {cron}[ and keeps {keep}][,"
                  + " suspended{?suspend}]"),
          entry("POST /schedules/{name}/retry", "Repeated the last run of schedule {name}"),
          entry("POST /schedules/{name}/expire", "Ended the grace period of schedule {name}"),
          entry("POST /volumes/{volume}/acknowledge-fork", "Chose the volume over its forks"),
          entry("PUT /mirrors/{name}", "Saved mirror {name}[ with the role {role}]"),
          entry(
              "POST /mirrors/{name}/promote",
              "Requested the failover of mirror {name}[, without its target{?now}][, without the"
                  + " missing claims{?partial}]"),
          entry(
              "POST /mirrors/{name}/demote",
              "Requested the demotion of mirror {name}[, with a resync{?resync}]"),
          entry("DELETE /mirrors/{name}", "Removed mirror {name}"),
          entry("DELETE /schedules/{name}", "Removed schedule {name}"),
          entry(
              "POST /recovery",
              "Recovered the volumes' metadata from the nodes[, giving up {lostNodes}]"),
          entry(
              "POST /recovery/discard",
              "Discarded the replicas of unrecorded volumes[ {volumes}]"));

  private ChangeSentences() {}

  /** A route without a template is worded from the title of its failure. */
  static String succeeded(Resource.Route route, Map<String, String> fields) {
    String template = TEMPLATES.get(route.method().name() + " " + route.path());
    if (template == null) {
      return capitalized(route.failure().replace(" did not ", " did ").replace(" not ", " ")) + ".";
    }
    String given =
        OPTIONAL
            .matcher(template)
            .replaceAll(part ->
                FIELD
                        .matcher(part.group(1))
                        .results()
                        .allMatch(
                            it -> !fields.getOrDefault(it.group(1), "false").matches("false|"))
                    ? "$1"
                    : "");
    return FIELD
            .matcher(given)
            .replaceAll(it ->
                it.group().startsWith("{?")
                    ? ""
                    : Matcher.quoteReplacement(fields.getOrDefault(it.group(1), "(unnamed)")))
        + ".";
  }

  /** Without the problem's detail, which may quote any part of the request. */
  static String failed(Problem problem, Map<String, String> fields) {
    String subject =
        Stream.of("name", "snapshot", "backup", "disk", "node", "volume")
            .filter(fields::containsKey)
            .findFirst()
            .map(it -> fields.get(it) + "; ")
            .orElse("");
    return "%s (%s%s)."
        .formatted(capitalized(problem.title()), subject, problem.code().replace('-', ' '));
  }

  static String text(JsonNode value) {
    if (value.isObject()) {
      return value
          .propertyStream()
          .map(it -> it.getKey() + " to " + text(it.getValue()))
          .collect(Collectors.joining(", "));
    }
    return value.isArray()
        ? value.valueStream().map(ChangeSentences::text).collect(Collectors.joining(", "))
        : value.asText();
  }

  private static String capitalized(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }
}
