package io.ashlar.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.DisksGrpc;
import io.ashlar.control.v1.DrainDiskRequest;
import io.ashlar.control.v1.ListDisksReply;
import io.ashlar.control.v1.ListDisksRequest;
import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.csi.server.CsiEndpoint;
import io.ashlar.csi.server.CsiServer;
import io.ashlar.node.csi.StatusMapper;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Scripts remove a disk after "ashlar disk drain" succeeds, so only a drained disk may exit 0. */
final class DiskDrainCommandTest {
  private static final String ID = "0123456789abcdef";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "DRAINING, DRAINED, , 0, is drained",
    "DRAINING, FAILED, , 1, ashlar disk remove",
    "DRAINING, IN_USE, , 1, cancelled",
    "DRAINING, DRAINING, --no-wait, 0, is draining",
    "FAILED, FAILED, --no-wait, 1, has failed",
    "IN_USE, IN_USE, --cancel, 0, is in-use"
  })
  void exitStatus(Disk.State first, Disk.State later, String flag, int status, String message)
      throws IOException {
    Path socket = folder.resolve("admin.sock");
    StringWriter output = new StringWriter();
    CommandLine command =
        new CommandLine(new DiskVerb.Drain())
            .setOut(new PrintWriter(output))
            .setErr(new PrintWriter(output));
    String[] arguments =
        Stream.of(ID, "--socket=" + socket, flag).filter(Objects::nonNull).toArray(String[]::new);
    try (CsiServer _ =
        new CsiServer(
                new CsiEndpoint(socket),
                List.of(daemon(first, later)),
                new CallInterceptor(new StatusMapper(), CallObserver.NONE))
            .start()) {
      assertThat(command.execute(arguments)).isEqualTo(status);
    }
    assertThat(output.toString()).contains(message);
  }

  private static DisksGrpc.DisksImplBase daemon(Disk.State first, Disk.State later) {
    return new DisksGrpc.DisksImplBase() {
      @Override
      public void drain(DrainDiskRequest request, StreamObserver<Disk> reply) {
        reply.onNext(Disk.newBuilder().setDiskId(ID).setState(first).build());
        reply.onCompleted();
      }

      @Override
      public void list(ListDisksRequest request, StreamObserver<ListDisksReply> reply) {
        reply.onNext(
            ListDisksReply.newBuilder()
                .addDisks(Disk.newBuilder().setDiskId(ID).setState(later))
                .build());
        reply.onCompleted();
      }
    };
  }
}
