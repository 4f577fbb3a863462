package io.ashlar.codec;

import io.ashlar.block.PayloadPool;
import io.ashlar.model.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;

/**
 * The codecs' native code. Loading it takes a tenth of a second, once in a process: to be done
 * before a loop needs it.
 */
public final class NativeCodecs {
  private static final PayloadPool NONE_NEEDED =
      bytes -> {
        throw new IllegalStateException("nothing is sealed while code is loaded");
      };

  /** lz4-java's amd64 library is built for x86-64-v3, and crashes the JVM on older processors. */
  private static final List<String> LZ4_CPU_FLAGS = List.of("avx2", "bmi1", "bmi2", "abm", "movbe");

  static final LZ4Factory LZ4 =
      canRunNativeLz4() ? LZ4Factory.fastestInstance() : LZ4Factory.safeInstance();

  private NativeCodecs() {}

  private static boolean canRunNativeLz4() {
    if (!System.getProperty("os.arch").equals("amd64")) {
      return true;
    }
    try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
      String flags = lines.filter(line -> line.startsWith("flags")).findFirst().orElse("");
      return List.of(flags.split(" ")).containsAll(LZ4_CPU_FLAGS);
    } catch (IOException unknown) {
      return false;
    }
  }

  /**
   * Loads what there is for this machine; blocks, any thread.
   *
   * @return the implementations, for an operator
   * @throws IllegalStateException if one is missing that nothing can stand in for
   */
  public static String load() {
    new BlockEncoder(Compression.LZ4, NONE_NEEDED, null);
    new BlockEncoder(Compression.ZSTD, NONE_NEEDED, null);
    return "lz4=" + LZ4.toString().replace("LZ4Factory:", "") + " zstd=JNI";
  }
}
