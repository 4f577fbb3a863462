package io.ashlar.wire;

import java.util.Arrays;

/**
 * What a frame says; the codes are sent: append only. Codes 16 to 21, 25, 26 and 30 are retired,
 * and must not be used again. docs/internals/protocol.md lists the bodies.
 */
public enum Command {
  HELLO(1),
  WELCOME(2),
  REFUSED(3),
  SEAL(4),
  SEALED(5),
  PENDING(6),
  FENCED(7),
  RENEW(8),
  RELEASE(9),
  WRITE(10),
  WRITE_RANGE(11),
  READ(12),
  DATA(13),
  SYNC(14),
  DONE(15),
  PREPARE_JOIN(22),
  FINISH_JOIN(23),
  PULL_HELLO(24),
  BEGUN(27),
  KEEP_SNAPSHOTS(28),
  MARK_CLEAN(29),
  FORWARD_OPEN(31),
  FORWARD_SERVING(32),
  FORWARD_PING(33),
  FORWARD_ENDED(34),
  FORWARD_REQUEST(35),
  FORWARD_RESPONSE(36),
  PROBE(37),
  SWEEP_BEGIN(38),
  SWEEP_ADVANCE(39),
  SWEEP_ADVANCED(40),
  LIST_CHANGES(41),
  CHANGES(42),
  DESCRIBE(43),
  DESCRIBED(44),
  LOCATE(45),
  LOCATED(46),
  COMPARE(47),
  COMPARED(48),
  FLUSH_NOTICE(49),
  RESERVE(50),
  SYNC_PROBE(51);

  private static final Command[] BY_CODE =
      new Command[Arrays.stream(values()).mapToInt(Command::code).max().orElseThrow() + 1];

  static {
    for (Command command : values()) {
      BY_CODE[command.code] = command;
    }
  }

  private final int code;

  Command(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  static Command ofCode(int code) throws FrameException {
    if (code <= 0 || code >= BY_CODE.length || BY_CODE[code] == null) {
      throw new FrameException("unknown command " + code);
    }
    return BY_CODE[code];
  }
}
