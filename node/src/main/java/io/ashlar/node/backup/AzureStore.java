package io.ashlar.node.backup;

import static java.util.Objects.requireNonNullElse;

import com.azure.storage.blob.BlobContainerAsyncClient;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.collect.Iterators;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.ObjectStore;
import io.ashlar.control.v1.TargetAccess;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/**
 * Block blobs below a prefix of an Azure container. Data is streamed through the asynchronous
 * client, because the other one holds whole blobs on the heap.
 */
final class AzureStore implements ObjectStore {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS_AHEAD = 16;
  private static final int PAGE_BLOBS = 1000;
  private static final int RESUMES = 2;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final BlobContainerClient container;
  private final BlobContainerAsyncClient streaming;
  private final String root;
  private final AzureFailures failures;

  AzureStore(TargetAccess target, Map<String, String> environment) {
    failures = new AzureFailures(target);
    URI url = URI.create(target.getUrl());
    root = (url.getPath() + "/").replaceAll("/+", "/").substring(1);
    var builder = AzureClients.builder(target, environment);
    container = builder.buildClient().getBlobContainerClient(url.getAuthority());
    streaming = builder.buildAsyncClient().getBlobContainerAsyncClient(url.getAuthority());
  }

  /** The SDK is first loaded here. */
  static ObjectStore open(TargetAccess target) {
    return new AzureStore(target, System.getenv());
  }

  @Override
  public void put(String key, ByteBuffer content) {
    ByteBuffer data = content.slice();
    // Copies, because the caller may free its buffer while a cancelled request still holds them.
    Flux<ByteBuffer> chunks =
        Flux.range(0, Math.ceilDiv(data.limit(), CHUNK_BYTES))
            .map(number -> {
              byte[] chunk = new byte[Math.min(CHUNK_BYTES, data.limit() - number * CHUNK_BYTES)];
              data.get(number * CHUNK_BYTES, chunk);
              return ByteBuffer.wrap(chunk);
            });
    var upload =
        new BlockBlobSimpleUploadOptions(chunks, data.limit()).setContentMd5(S3Store.md5(data));
    try {
      streaming
          .getBlobAsyncClient(root + key)
          .getBlockBlobAsyncClient()
          .uploadWithResponse(upload)
          .block(AzureClients.RESPONSE_TIMEOUT);
    } catch (RuntimeException failed) {
      throw failure("write", key, failed);
    }
  }

  @Override
  public <T> Optional<T> get(String key, Reader<T> reader) {
    try (Stream<ByteBuffer> chunks =
        streaming
            .getBlobAsyncClient(root + key)
            .downloadStreamWithResponse(
                null, new DownloadRetryOptions().setMaxRetryRequests(RESUMES), null, false)
            .flatMapMany(it -> it.getValue())
            .timeout(TIMEOUT)
            .toStream(CHUNKS_AHEAD)) {
      Iterator<InputStream> parts =
          Iterators.transform(chunks.iterator(), ByteBufferBackedInputStream::new);
      return Optional.of(reader.read(new SequenceInputStream(Iterators.asEnumeration(parts))));
    } catch (IOException | RuntimeException failed) {
      if (isMissing(failed)) {
        return Optional.empty();
      }
      throw failure("read", key, failed);
    }
  }

  @Override
  public void list(String prefix, Consumer<Listed> visitor) {
    var options =
        new ListBlobsOptions()
            .setPrefix(root + prefix)
            .setMaxResultsPerPage(PAGE_BLOBS)
            .setDetails(new BlobListDetails().setRetrieveMetadata(true));
    try {
      for (var blob : container.listBlobs(options, TIMEOUT)) {
        if (isDirectory(blob)) {
          continue;
        }
        var properties = blob.getProperties();
        visitor.accept(
            new Listed(
                blob.getName().substring(root.length()),
                properties.getLastModified().toInstant(),
                requireNonNullElse(properties.getContentLength(), -1L),
                requireNonNullElse(properties.getETag(), ""),
                AccessTier.ARCHIVE.equals(properties.getAccessTier())));
      }
    } catch (RuntimeException failed) {
      throw failure("list", prefix, failed);
    }
  }

  /** A hierarchical namespace lists its directories. Any other empty blob is a truncated object. */
  private static boolean isDirectory(BlobItem blob) {
    return blob.getMetadata() != null
        && blob.getMetadata().entrySet().stream()
            .anyMatch(it ->
                it.getKey().equalsIgnoreCase("hdi_isfolder")
                    && Boolean.parseBoolean(it.getValue()));
  }

  @Override
  public void delete(String key) {
    try {
      streaming.getBlobAsyncClient(root + key).delete().block(TIMEOUT);
    } catch (RuntimeException failed) {
      if (!isMissing(failed)) {
        throw failure("delete", key, failed);
      }
    }
  }

  /** A missing container is an error. */
  private static boolean isMissing(Exception failure) {
    return failure instanceof BlobStorageException refused
        && BlobErrorCode.BLOB_NOT_FOUND.equals(refused.getErrorCode());
  }

  private BackupException failure(String verb, String key, Exception cause) {
    if (cause instanceof BackupException ofConsumer) {
      return ofConsumer;
    }
    String what =
        "cannot %s azure://%s/%s%s".formatted(verb, container.getBlobContainerName(), root, key);
    return failures.of(what, cause);
  }
}
