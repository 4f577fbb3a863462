package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** Relays HTTP on loopback byte for byte, so that signatures hold, and throttles or cuts it. */
final class FaultyProxy implements AutoCloseable {
  private static final byte[] BUSY =
      "HTTP/1.1 503 Slow Down\r\nx-ms-error-code: ServerBusy\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
          .getBytes(UTF_8);
  private static final int CUT_BYTES = 100_000;

  /** How many more requests are refused. */
  final AtomicInteger throttles = new AtomicInteger();

  /** How many more large requests or responses break off. */
  final AtomicInteger cuts = new AtomicInteger();

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));

  FaultyProxy(String host, int port) throws IOException {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = listener.accept();
          Socket server = new Socket(host, port);
          Thread.startVirtualThread(() -> relay(client, server, true));
          Thread.startVirtualThread(() -> relay(server, client, false));
        }
      } catch (IOException closed) {
        // The test has ended.
      }
    });
  }

  String endpoint() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  private void relay(Socket from, Socket to, boolean requests) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] chunk = new byte[16 << 10];
      long sinceArmed = 0;
      for (int length; (length = from.getInputStream().read(chunk)) > 0; ) {
        if (requests && take(throttles)) {
          from.getOutputStream().write(BUSY);
          from.getInputStream().transferTo(OutputStream.nullOutputStream());
          return;
        }
        sinceArmed = cuts.get() > 0 ? sinceArmed + length : 0;
        if (sinceArmed > CUT_BYTES && take(cuts)) {
          return;
        }
        to.getOutputStream().write(chunk, 0, length);
      }
    } catch (IOException closed) {
      // The other direction has closed both sockets.
    }
  }

  private static boolean take(AtomicInteger faults) {
    return faults.getAndUpdate(it -> Math.max(0, it - 1)) > 0;
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
