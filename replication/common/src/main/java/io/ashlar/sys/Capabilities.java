package io.ashlar.sys;

import com.sun.jna.Native;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** The calling thread's capabilities (capset(2)). */
public final class Capabilities {
  private static final int VERSION_3 = 0x20080522;
  private static final int HEADER_BYTES = 8;
  private static final int DATA_BYTES = 24;
  private static final int SYS_ADMIN = 1 << 21;

  /** System calls to make with reduced capabilities. */
  public interface Calls {
    void run() throws SyscallException;
  }

  private Capabilities() {}

  /** Removes CAP_SYS_ADMIN from this platform thread's effective set during the calls. */
  public static void withoutSysAdmin(Calls calls) throws SyscallException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(HEADER_BYTES + DATA_BYTES, Long.BYTES);
      ByteBuffer fields = SharedMapping.view(state).putInt(0, VERSION_3);
      if (LibC.capget(state.address(), state.address() + HEADER_BYTES) != 0) {
        throw new SyscallException("capget", "this thread", Native.getLastError());
      }
      int effective = fields.getInt(HEADER_BYTES);
      setEffective(state, effective & ~SYS_ADMIN);
      try {
        calls.run();
      } finally {
        setEffective(state, effective);
      }
    }
  }

  private static void setEffective(MemorySegment state, int effective) throws SyscallException {
    SharedMapping.view(state).putInt(HEADER_BYTES, effective);
    if (LibC.capset(state.address(), state.address() + HEADER_BYTES) != 0) {
      throw new SyscallException("capset", "this thread", Native.getLastError());
    }
  }
}
