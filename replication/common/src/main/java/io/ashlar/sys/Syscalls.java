package io.ashlar.sys;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * The system calls that every request makes. A java.lang.foreign downcall is compiled into a plain
 * call, whereas JNA goes through libffi twice, which costs more than a short system call.
 */
final class Syscalls {
  private static final long ERRNO_OFFSET =
      Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno"));
  private static final ThreadLocal<MemorySegment> CALL_STATE =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

  @SuppressWarnings("restricted") // calls native code
  private static final MethodHandle SYSCALL =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.firstVariadicArg(1),
              Linker.Option.captureCallState("errno"));

  private Syscalls() {}

  /** Returns the result, or a negated errno. Retries on EINTR. Any thread. */
  static long call(long number, long first, long second, long third, long fourth, long fifth) {
    MemorySegment state = CALL_STATE.get();
    long result;
    do {
      try {
        result = (long) SYSCALL.invokeExact(state, number, first, second, third, fourth, fifth);
      } catch (Throwable never) {
        throw new IllegalStateException("Cannot make system call " + number, never);
      }
      if (result < 0) {
        result = -state.get(JAVA_INT, ERRNO_OFFSET);
      }
    } while (result == -Errno.EINTR);
    return result;
  }
}
