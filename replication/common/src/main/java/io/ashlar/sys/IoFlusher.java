package io.ashlar.sys;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * PR_SET_IO_FLUSHER (prctl(2)) keeps a thread's allocations from waiting for writeback, which the
 * node daemon itself serves. The flag is per thread and inherited, and the JVM starts its garbage
 * collector before any of our code. So the launcher executes itself through {@link #main} once.
 */
public final class IoFlusher {
  private static final int PR_SET_IO_FLUSHER = 57;
  private static final int PR_GET_IO_FLUSHER = 58;

  private IoFlusher() {}

  /** Sets the flag if permitted, then replaces this process with: PROGRAM_PATH ARGUMENT... */
  public static void main(String[] command) throws Throwable {
    var _ = prctl(PR_SET_IO_FLUSHER, 1); // the daemon warns if it has failed
    // The original bytes: in the C locale the JVM cannot decode non-ASCII arguments.
    byte[] line = Files.readAllBytes(Path.of("/proc/self/cmdline"));
    MemorySegment text = Arena.global().allocateFrom(JAVA_BYTE, line);
    MemorySegment argv = Arena.global().allocate(ADDRESS, command.length + 1L);
    int missing = command.length;
    for (int at = line.length - 1; missing > 0; at--) {
      if (line[at - 1] == 0) {
        argv.setAtIndex(ADDRESS, --missing, text.asSlice(at));
      }
    }
    function("execv", FunctionDescriptor.ofVoid(ADDRESS, ADDRESS))
        .invokeExact(argv.get(ADDRESS, 0), argv);
    throw new IOException("cannot execute " + command[0]);
  }

  /** Whether the calling thread has the flag. */
  public static boolean isSet() {
    return prctl(PR_GET_IO_FLUSHER, 0) == 1;
  }

  private static int prctl(int option, long value) {
    FunctionDescriptor signature =
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    try {
      return (int)
          function("prctl", signature, Linker.Option.firstVariadicArg(1))
              .invokeExact(option, value, 0L, 0L, 0L);
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call prctl", unexpected);
    }
  }

  /** Not through JNA, which would first unpack its library while volumes wait for the daemon. */
  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }
}
