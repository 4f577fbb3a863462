package io.ashlar.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes redacted files into a ZIP archive. A source that fails is noted in errors.txt. */
final class BundleWriter implements AutoCloseable {
  /** Fetches one file's content. */
  interface Source<T> {
    T get() throws Failure, IOException, InterruptedException;
  }

  private final ZipOutputStream zip;
  private final List<String> errors = new ArrayList<>();

  BundleWriter(OutputStream out) {
    zip = new ZipOutputStream(out);
  }

  /** Returns the content; a missing node if the source failed. */
  JsonNode json(String name, Source<JsonNode> source) throws IOException, InterruptedException {
    Optional<JsonNode> content = fetch(name, source);
    if (content.isPresent()) {
      write(name + ".json", Redaction.of(content.get()).toPrettyString());
    }
    return content.orElse(MissingNode.getInstance());
  }

  void text(String name, Source<String> source) throws IOException, InterruptedException {
    Optional<String> content = fetch(name, source);
    if (content.isPresent()) {
      write(name, Redaction.of(content.get()));
    }
  }

  int errorCount() {
    return errors.size();
  }

  private <T> Optional<T> fetch(String name, Source<T> source) throws InterruptedException {
    try {
      return Optional.of(source.get());
    } catch (Failure | IOException failed) {
      errors.add(name + ": " + failed.getMessage() + "\n");
      return Optional.empty();
    }
  }

  private void write(String name, String content) throws IOException {
    zip.putNextEntry(new ZipEntry("ashlar-support/" + name));
    zip.write(content.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() throws IOException {
    try (zip) {
      write("errors.txt", Redaction.of(String.join("", errors)));
    }
  }
}
