package io.ashlar.controller.metadata.kubernetes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A load balancer that loses a server: open connections go silent, and new ones work. */
final class SilencingRelay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicInteger generation = new AtomicInteger();

  SilencingRelay(int serverPort) throws IOException {
    Thread.ofVirtual().start(() -> accept(serverPort));
  }

  int port() {
    return listener.getLocalPort();
  }

  int connections() {
    return sockets.size() / 2;
  }

  void silenceOpenConnections() {
    generation.incrementAndGet();
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        sockets.addAll(List.of(client, server));
        int born = generation.get();
        Thread.ofVirtual().start(() -> forward(client, server, born));
        Thread.ofVirtual().start(() -> forward(server, client, born));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void forward(Socket from, Socket to, int born) {
    byte[] buffer = new byte[16_384];
    try {
      for (int read = from.getInputStream().read(buffer);
          read >= 0 && born == generation.get();
          read = from.getInputStream().read(buffer)) {
        to.getOutputStream().write(buffer, 0, read);
      }
    } catch (IOException closed) {
      // The other end learns of it when the relay closes.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
