package io.ashlar.cli.support;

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
import java.util.concurrent.CopyOnWriteArrayList;

/** Gives each request the next response, repeating the last one, and records the requests. */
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
      while (true) {
        SocketChannel client = socket.accept();
        Thread.ofVirtual().start(() -> serve(client, responses));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  /** The HTTP client may open a spare connection and never use it, which must cost no response. */
  private void serve(SocketChannel client, String... responses) {
    try (client) {
      BufferedReader request = new BufferedReader(Channels.newReader(client, ISO_8859_1));
      String first = request.readLine();
      if (first != null) {
        int index = record(first, readBody(request));
        respond(client, responses[Math.min(index, responses.length - 1)]);
      }
    } catch (IOException closed) {
      // The client has given up.
    }
  }

  private synchronized int record(String first, String body) {
    requests.add(first);
    bodies.add(body);
    return requests.size() - 1;
  }

  private static void respond(SocketChannel client, String response) throws IOException {
    byte[] body = response.substring(4).getBytes(UTF_8);
    String head =
        "HTTP/1.1 %s X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
            .formatted(response.substring(0, 3), body.length);
    client.write(ByteBuffer.wrap(head.getBytes(US_ASCII)));
    client.write(ByteBuffer.wrap(body));
  }

  private static String readBody(BufferedReader request) throws IOException {
    int length = 0;
    for (String line = request.readLine();
        line != null && !line.isEmpty();
        line = request.readLine()) {
      if (line.startsWith("Content-Length: ")) {
        length = Integer.parseInt(line.substring(line.indexOf(' ') + 1));
      }
    }
    StringBuilder body = new StringBuilder();
    while (body.length() < length) {
      body.append((char) request.read());
    }
    return body.toString();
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
