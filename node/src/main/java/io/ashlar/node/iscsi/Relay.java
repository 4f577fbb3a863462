package io.ashlar.node.iscsi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one connection between an initiator and tgt, with a thread for each direction. tgt
 * implements the protocol. The relay corrects what is wrong for a target that moves between nodes,
 * and for which tgt has no setting.
 */
final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int LOGIN_TIMEOUT_MILLIS = 60_000;

  private interface Filter {
    void apply(Pdu pdu) throws IOException;
  }

  private final Socket initiator;
  private final Socket target = new Socket(Proxy.NO_PROXY);
  private final ExportedDevice device;

  /** Those in flight whose response may need a correction, by task tag. */
  private final Map<Integer, ScsiCommand> commands = new ConcurrentHashMap<>();

  private boolean loggedIn;

  Relay(Socket initiator, ExportedDevice device) {
    this.initiator = initiator;
    this.device = device;
  }

  /** Blocks until either side closes the connection. */
  void run(InetSocketAddress tgtd) {
    try (initiator;
        target) {
      initiator.setKeepAlive(true);
      initiator.setSoTimeout(LOGIN_TIMEOUT_MILLIS);
      target.connect(tgtd);
      Thread.ofPlatform()
          .name("responses")
          .daemon()
          .start(() -> copy(target, initiator, Integer.MAX_VALUE, this::response));
      copy(initiator, target, Tgtd.SEGMENT_BYTES, this::request);
    } catch (IOException failed) {
      LOG.warn("event=connection_failed reason=\"{}\"", failed.getMessage());
    }
  }

  private static void copy(Socket from, Socket to, int dataBytesMax, Filter filter) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      DataInputStream in =
          new DataInputStream(new BufferedInputStream(from.getInputStream(), BUFFER_BYTES));
      OutputStream out = new BufferedOutputStream(to.getOutputStream(), BUFFER_BYTES);
      while (true) {
        Pdu pdu = new Pdu(in, dataBytesMax);
        filter.apply(pdu);
        pdu.writeTo(out);
        out.flush();
      }
    } catch (IOException closed) {
      LOG.debug("event=connection_closed reason=\"{}\"", closed.toString());
    }
  }

  private void request(Pdu pdu) throws IOException {
    if (pdu.opcode() == Pdu.SCSI_COMMAND) {
      if (!loggedIn) { // or tgt is about to close the connection
        loggedIn = true;
        initiator.setSoTimeout(0);
        LOG.info(
            "event=initiator_connected address={}", initiator.getInetAddress().getHostAddress());
      }
      commands.remove(pdu.taskTag()); // an aborted command gets no response, and its tag is reused
      ScsiCommand command = new ScsiCommand(pdu);
      if (!command.isSupported(device.sectorBytes(), pdu.data())) {
        command.refuse();
      } else if (command.needsFollowUp()) {
        command.addData(pdu.data());
        commands.put(pdu.taskTag(), command);
      }
    } else if (pdu.opcode() == Pdu.DATA_OUT) {
      ScsiCommand command = commands.get(pdu.taskTag());
      if (command != null) {
        command.addData(pdu.data());
      }
    }
  }

  private void response(Pdu pdu) throws IOException {
    if (pdu.opcode() == Pdu.TEXT_RESPONSE) {
      // tgt knows only its own address. Without one, an initiator keeps that of its discovery.
      String keys = new String(pdu.data(), UTF_8);
      pdu.setData(keys.replaceAll("TargetAddress=[^\0]*\0", "").getBytes(UTF_8));
    } else if (pdu.opcode() == Pdu.DATA_IN) {
      ScsiCommand command =
          pdu.hasStatus() ? commands.remove(pdu.taskTag()) : commands.get(pdu.taskTag());
      if (command != null) {
        command.correctData(pdu);
      }
    } else if (pdu.opcode() == Pdu.SCSI_RESPONSE) {
      ScsiCommand command = commands.remove(pdu.taskTag());
      if (command != null && command.isDiscard()) {
        command.completeDiscard(pdu, device);
      }
      // An error is final for an initiator, but after a disconnect it retries at the new target.
      boolean failed =
          pdu.senseKey() == ScsiCommand.MEDIUM_ERROR
              || pdu.senseKey() == ScsiCommand.HARDWARE_ERROR;
      if (failed && !device.isReadable()) {
        throw new IOException("the device is unreadable");
      }
      if (command != null) {
        command.explainFailedWrite(pdu, device);
      }
    }
  }
}
