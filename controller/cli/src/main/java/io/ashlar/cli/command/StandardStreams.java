package io.ashlar.cli.command;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.view.Terminal;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;

/** Implements {@code -} for standard input and output. It never names a file. */
public final class StandardStreams {
  private static final Set<String> FILE_LABELS = Set.of("FILE", "DIR", "DESTINATION");

  private StandardStreams() {}

  public static boolean isNamedBy(Path file) {
    return file.toString().equals("-");
  }

  /** For binary data. Unlike System.out, it reports a closed pipe. */
  public static OutputStream binaryOutput() {
    require(Terminal.console().isEmpty(), "the output is binary: redirect it to a file or pipe");
    return new BufferedOutputStream(new FileOutputStream(FileDescriptor.out));
  }

  /** Refuses {@code -} for a file whose help does not offer it. */
  public static void check(CommandLine command) {
    for (ArgSpec argument : command.getParseResult().matchedArgs()) {
      if (FILE_LABELS.contains(argument.paramLabel())
          && argument.stringValues().contains("-")
          && !String.join(" ", argument.description()).contains(" standard ")) {
        throw new ParameterException(
            command,
            "this %s cannot be standard input or output: give a path"
                .formatted(argument.paramLabel()));
      }
    }
  }
}
