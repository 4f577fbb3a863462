package io.ashlar.node.recovery;

import io.ashlar.control.v1.CatalogEntries;
import io.ashlar.control.v1.CatalogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Compresses catalog entries to fit a slot. Pure. */
final class CatalogCodec {
  private CatalogCodec() {}

  /**
   * If space is short, the largest entries lose their snapshot names.
   *
   * @throws IOException if that is not enough
   */
  static byte[] encode(Collection<CatalogEntry> entries) throws IOException {
    List<CatalogEntry> sorted = new ArrayList<>(entries);
    sorted.sort(Comparator.comparingInt(entry -> -entry.getRecordWithSnapshots().length()));
    // Every change rewrites the catalog, so the slow level is only for one that needs it.
    byte[] quick = compress(sorted, Deflater.BEST_SPEED);
    if (quick.length <= CatalogArea.BODY_BYTES_MAX) {
      return quick;
    }
    for (int shortened = 0; ; shortened = Math.min(2 * shortened + 1, sorted.size())) {
      sorted
          .subList(0, shortened)
          .replaceAll(entry -> entry.toBuilder().clearRecordWithSnapshots().build());
      byte[] body = compress(sorted, Deflater.DEFAULT_COMPRESSION);
      if (body.length <= CatalogArea.BODY_BYTES_MAX) {
        return body;
      }
      if (shortened == sorted.size()) {
        throw new IOException(
            "the records of %d volumes exceed the catalog's %d bytes: spread the replicas over more nodes"
                .formatted(sorted.size(), CatalogArea.BODY_BYTES_MAX));
      }
    }
  }

  private static byte[] compress(List<CatalogEntry> entries, int level) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Deflater deflater = new Deflater(level);
        OutputStream out = new DeflaterOutputStream(bytes, deflater)) {
      CatalogEntries.newBuilder().addAllEntries(entries).build().writeTo(out);
    }
    return bytes.toByteArray();
  }

  static List<CatalogEntry> decode(byte[] body) throws IOException {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(body))) {
      return CatalogEntries.parseFrom(in).getEntriesList();
    }
  }
}
