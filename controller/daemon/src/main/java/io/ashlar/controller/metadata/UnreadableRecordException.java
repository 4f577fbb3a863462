package io.ashlar.controller.metadata;

/** A record exists but cannot be decoded. It is left untouched and never counts as deleted. */
public final class UnreadableRecordException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public static final String REMEDY =
      "Run the release that wrote the record, or repair it from a backup of the metadata store.";

  UnreadableRecordException(UnreadableRecord record) {
    super("record %s is unreadable: %s".formatted(record.name(), record.reason()));
  }
}
