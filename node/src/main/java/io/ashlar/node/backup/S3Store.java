package io.ashlar.node.backup;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.io.CountingInputStream;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.ObjectStore;
import io.ashlar.control.v1.TargetAccess;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Objects below a prefix of an S3 bucket. */
final class S3Store implements ObjectStore {
  private final S3Clients clients;
  private final String bucket;
  private final String root;

  private S3Store(TargetAccess target) {
    URI url = URI.create(target.getUrl());
    bucket = url.getAuthority();
    root = (url.getPath() + "/").replaceAll("/+", "/").substring(1);
    clients = new S3Clients(target);
  }

  /** The SDK is first loaded here. */
  static ObjectStore open(TargetAccess target) {
    return new S3Store(target);
  }

  @Override
  public void put(String key, ByteBuffer content) {
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new ByteBufferBackedInputStream(content.duplicate()),
            content.remaining(),
            "application/octet-stream");
    try {
      clients
          .s3()
          .putObject(it -> it.bucket(bucket).key(root + key).contentMD5(md5(content)), body);
    } catch (SdkException | UncheckedIOException failed) {
      throw failure("write", key, failed);
    }
  }

  /** Buckets with Object Lock refuse an upload without a checksum; every server knows this one. */
  private static String md5(ByteBuffer content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(content.duplicate());
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("OpenJDK has MD5", impossible);
    }
  }

  @Override
  public <T> Optional<T> get(String key, Reader<T> reader) {
    try {
      return Optional.of(
          clients
              .s3()
              .getObject(
                  it -> it.bucket(bucket).key(root + key),
                  (response, body) -> {
                    CountingInputStream counted = new CountingInputStream(body);
                    T result = reader.read(counted);
                    // A connection that ends early must not pass for a corrupt object.
                    if (counted.getCount() < requireNonNullElse(response.contentLength(), 0L)
                        && counted.read() < 0) {
                      throw new IOException("the response was cut short");
                    }
                    return result;
                  }));
    } catch (NoSuchKeyException missing) {
      return Optional.empty();
    } catch (SdkException | UncheckedIOException failed) {
      throw failure("read", key, failed);
    }
  }

  @Override
  public void list(String prefix, Consumer<Listed> visitor) {
    try {
      for (S3Object object :
          clients
              .s3()
              .listObjectsV2Paginator(it -> it.bucket(bucket).prefix(root + prefix))
              .contents()) {
        visitor.accept(
            new Listed(
                object.key().substring(root.length()),
                object.lastModified(),
                requireNonNullElse(object.size(), -1L)));
      }
    } catch (SdkException | UncheckedIOException failed) {
      throw failure("list", prefix, failed);
    }
  }

  @Override
  public void delete(String key) {
    try {
      clients.s3().deleteObject(it -> it.bucket(bucket).key(root + key));
    } catch (SdkException | UncheckedIOException failed) {
      if (!(failed instanceof NoSuchKeyException)) {
        throw failure("delete", key, failed);
      }
    }
  }

  private BackupException failure(String verb, String key, RuntimeException cause) {
    return S3Failures.of("cannot %s s3://%s/%s%s".formatted(verb, bucket, root, key), cause);
  }

  @Override
  public void close() {
    clients.close();
  }
}
