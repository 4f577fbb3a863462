package io.ashlar.cli.support;

import java.io.FilterWriter;
import java.io.IOException;
import java.io.Writer;

/** Standard error, with every quoted command as the user has to type it. */
public final class NotesWriter extends FilterWriter {
  public NotesWriter(Writer error) {
    super(error);
  }

  @Override
  public void write(String text, int offset, int length) throws IOException {
    out.write(Program.asTyped(text.substring(offset, offset + length)));
  }
}
