package io.ashlar.text;

import static io.ashlar.model.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads the files that people write or copy: tokens, users, keys, certificates and secrets. Windows
 * editors and PowerShell add byte order marks and carriage returns, or write UTF-16.
 */
public final class TextFiles {
  private static final int BYTES_MAX = 16 << 20;

  private TextFiles() {}

  /** As {@link #decode}. Errors name the file and never quote it. */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      require(bytes.length <= BYTES_MAX, "it is larger than 16 MiB: check the path");
      return decode(bytes);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(file + ": " + invalid.getMessage(), invalid);
    }
  }

  /** The same as UTF-8, for libraries that parse a stream. */
  public static InputStream open(Path file) throws IOException {
    return new ByteArrayInputStream(read(file).getBytes(UTF_8));
  }

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, to text with line feeds and no marks.
   *
   * @throws IllegalArgumentException if it is neither
   */
  public static String decode(byte[] bytes) {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      Charset charset =
          Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"));
      String text = charset.newDecoder().decode(ByteBuffer.wrap(in.readAllBytes())).toString();
      require(text.indexOf(0) < 0, "it is not text: save it as UTF-8");
      return normalize(text);
    } catch (IOException malformed) {
      throw new IllegalArgumentException("it is not UTF-8 text: save it as UTF-8", malformed);
    }
  }

  /** For a file's content that arrives as a string. Concatenated files have a mark each. */
  public static String normalize(String text) {
    return text.replace("\r\n", "\n").replace('\r', '\n').replaceAll("(?m)^\uFEFF", "");
  }
}
