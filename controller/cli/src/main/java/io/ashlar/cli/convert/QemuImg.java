package io.ashlar.cli.convert;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs {@code qemu-img}, with its output in files of a directory. */
record QemuImg(Path directory) {
  /** Returns the file with its output, which the next run replaces. */
  Path run(String... arguments) throws Failure, IOException, InterruptedException {
    if (exitCode(arguments) != 0) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot convert the image: " + Files.readString(errors()).strip(),
          "Check the file, and that %s has space for its data; TMPDIR selects another directory."
              .formatted(directory.getParent()));
    }
    return directory.resolve("output");
  }

  Path errors() {
    return directory.resolve("errors");
  }

  int exitCode(String... arguments) throws Failure, InterruptedException {
    Process process;
    try {
      process =
          new ProcessBuilder(Stream.concat(Stream.of("qemu-img"), Stream.of(arguments)).toList())
              .redirectOutput(directory.resolve("output").toFile())
              .redirectError(errors().toFile())
              .start();
    } catch (IOException missing) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot run qemu-img, which converts this image: " + missing.getMessage(),
          "Install qemu-utils or qemu-img, or import a raw image.");
    }
    try {
      return process.waitFor();
    } finally {
      process.destroyForcibly();
    }
  }
}
