package io.ashlar.cli.client;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HttpTest {
  @Test
  void aClosedConnectionIsOneSentence(@TempDir Path folder) throws Exception {
    Path socket = folder.resolve("api");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        Http http = Http.unix(socket)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<Integer> closing =
          new FutureTask<>(() -> {
            try (SocketChannel client = server.accept()) {
              return client.read(ByteBuffer.allocate(4096));
            }
          });
      Thread.ofPlatform().start(closing);

      assertThatIOException()
          .isThrownBy(() -> http.send("GET", "/v1/status", _ -> {}))
          .withMessage("the connection was closed before the reply");
      closing.get();
    }
  }
}
