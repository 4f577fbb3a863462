package io.ashlar.cli.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** Gives each connection the next response, repeating the last one, and records the requests. */
public final class CannedServer implements AutoCloseable {
  private final ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<String> bodies = new CopyOnWriteArrayList<>();

  /**
   * @param responses status and body, as in {@code 200 {}}
   */
  public CannedServer(Path path, String... responses) throws IOException {
    socket.bind(UnixDomainSocketAddress.of(path));
    Thread.ofVirtual().start(() -> serve(responses));
  }

  private void serve(String... responses) {
    try {
      for (int i = 0; ; i++) {
        try (SocketChannel client = socket.accept()) {
          respond(client, responses[Math.min(i, responses.length - 1)]);
        }
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void respond(SocketChannel client, String response) throws IOException {
    read(new BufferedReader(Channels.newReader(client, ISO_8859_1)));
    byte[] body = response.substring(4).getBytes(UTF_8);
    String head =
        "HTTP/1.1 %s X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
            .formatted(response.substring(0, 3), body.length);
    client.write(ByteBuffer.wrap(head.getBytes(US_ASCII)));
    client.write(ByteBuffer.wrap(body));
  }

  private void read(BufferedReader request) throws IOException {
    String first = request.readLine();
    int length = 0;
    for (String line = first; line != null && !line.isEmpty(); line = request.readLine()) {
      if (line.startsWith("Content-Length: ")) {
        length = Integer.parseInt(line.substring(line.indexOf(' ') + 1));
      }
    }
    StringBuilder body = new StringBuilder();
    while (body.length() < length) {
      body.append((char) request.read());
    }
    requests.add(Objects.requireNonNullElse(first, ""));
    bodies.add(body.toString());
  }

  public List<String> bodies() {
    return bodies;
  }

  /** First lines. */
  public List<String> requests() {
    return requests;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
