package io.ashlar.node.backup;

import static io.ashlar.model.Invariants.require;

import com.google.protobuf.ByteString;
import io.ashlar.control.v1.FileEntry;
import io.ashlar.control.v1.FileQuery;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.control.v1.ReadFilesReply.State;
import io.ashlar.node.mount.ShareLayout;
import io.ashlar.text.RawPaths;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeSet;

/**
 * Responds to queries about a read-only directory, and never leaves it. Runs as a child of the node
 * daemon, which must not read its own {@link PointDevice}.
 */
record FileTree(Path root) {
  private static final int DATA_BYTES_MAX = 1 << 20;
  private static final int ENTRIES_MAX = 1000;

  /** A link's target can take 12 KiB. */
  private static final int LISTING_BYTES_MAX = 512 << 10;

  public static void main(String[] arguments) throws IOException {
    FileTree tree = ofVolume(Path.of(arguments[0]));
    for (FileQuery query; (query = FileQuery.parseDelimitedFrom(System.in)) != null; ) {
      tree.read(query).writeDelimitedTo(System.out);
      System.out.flush();
    }
  }

  /** What its pods see, which for a shared volume is a subdirectory. */
  static FileTree ofVolume(Path mountPoint) {
    Path export = ShareLayout.export(mountPoint);
    return new FileTree(
        Files.isDirectory(export.getParent(), LinkOption.NOFOLLOW_LINKS)
                && Files.isDirectory(export, LinkOption.NOFOLLOW_LINKS)
            ? export
            : mountPoint);
  }

  ReadFilesReply read(FileQuery query) {
    ReadFilesReply.Builder reply = ReadFilesReply.newBuilder().setState(State.DONE);
    try {
      Path path = resolve(query.getPath());
      reply.setFile(entry(path, path.equals(root) ? "" : RawPaths.of(path.getFileName())));
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        list(path, query.getAfter(), reply);
      } else if (query.hasOffset() && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
        try (FileChannel file = FileChannel.open(path)) {
          reply.setData(
              ByteString.copyFrom(
                  Channels.newInputStream(file.position(query.getOffset()))
                      .readNBytes(DATA_BYTES_MAX)));
        }
      }
      return reply.build();
    } catch (NoSuchFileException missing) {
      return refusal(
          State.NOT_FOUND, "there is no file '%s'".formatted(RawPaths.decode(query.getPath())));
    } catch (IllegalArgumentException invalid) {
      return refusal(State.INVALID, invalid.getMessage());
    } catch (IOException | DirectoryIteratorException failed) {
      return refusal(
          State.FAILED, String.valueOf(failed.getMessage()).replace(root.toString(), ""));
    }
  }

  static ReadFilesReply refusal(State state, String message) {
    return ReadFilesReply.newBuilder().setState(state).setMessage(message).build();
  }

  private Path resolve(String encoded) throws IOException {
    Path path = root;
    for (Path name : RawPaths.parse("/" + encoded).normalize()) {
      require(
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
              .isDirectory(),
          "'/%s' is not a directory, and symbolic links are not followed",
          root.relativize(path));
      path = path.resolve(name);
    }
    return path;
  }

  private static void list(Path directory, String after, ReadFilesReply.Builder reply)
      throws IOException {
    Path last = RawPaths.parse(after);
    TreeSet<Path> names = new TreeSet<>();
    try (DirectoryStream<Path> children =
        Files.newDirectoryStream(directory, it -> it.getFileName().compareTo(last) > 0)) {
      for (Path child : children) {
        names.add(child.getFileName());
        if (names.size() > ENTRIES_MAX + 1) {
          names.pollLast();
        }
      }
    }
    int bytes = 0;
    while (!names.isEmpty() && reply.getEntriesCount() < ENTRIES_MAX && bytes < LISTING_BYTES_MAX) {
      Path name = names.removeFirst();
      FileEntry entry = entry(directory.resolve(name), RawPaths.of(name));
      bytes += entry.getSerializedSize();
      reply.addEntries(entry);
    }
    reply.setMore(!names.isEmpty());
  }

  private static FileEntry entry(Path path, String name) throws IOException {
    Map<String, Object> stat =
        Files.readAttributes(
            path,
            "unix:mode,uid,gid,size,lastModifiedTime,isSymbolicLink",
            LinkOption.NOFOLLOW_LINKS);
    return FileEntry.newBuilder()
        .setName(name)
        .setMode((int) stat.get("mode"))
        .setUid((int) stat.get("uid"))
        .setGid((int) stat.get("gid"))
        .setSizeBytes((long) stat.get("size"))
        .setModifiedMillis(((FileTime) stat.get("lastModifiedTime")).toMillis())
        .setLinkTarget(
            (boolean) stat.get("isSymbolicLink") ? RawPaths.of(Files.readSymbolicLink(path)) : "")
        .build();
  }
}
