package io.defradb.node;

import com.sun.jna.NativeLibrary;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;

/**
 * Reduces the off-heap memory of the node's process by tuning glibc's malloc and periodically
 * returning freed memory to the operating system. The aim is to stay close to what the store needs.
 *
 * <p>glibc gives threads up to eight heaps per core. Once a large block was freed, it allocates
 * blocks of that size from those heaps, which are never returned as a whole. The launcher limits
 * the number of heaps by {@code MALLOC_ARENA_MAX}. That works only before a process starts, so a
 * node that was started by {@code java -jar} or inside another program keeps large blocks out of
 * the heaps instead. Freed memory is periodically returned to the operating system. For one thread.
 */
final class NativeMemory implements Runnable {
  private static final Logger LOG = Loggers.get("node");
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final long GROWTH_BYTES_MIN = 32L << 20;

  /** {@code M_MMAP_THRESHOLD} from glibc's {@code malloc.h}. */
  private static final int LARGE_BLOCK_OPTION = -3;

  /** The initial value of glibc; an explicitly set one does not grow. */
  private static final int LARGE_BLOCK_BYTES = 128 << 10;

  /** Environment variables by which an operator configures memory allocation. */
  private static final List<String> VARIABLES =
      List.of("MALLOC_ARENA_MAX", "MALLOC_MMAP_THRESHOLD_", "GLIBC_TUNABLES", "LD_PRELOAD");

  private long leastBytes = Long.MAX_VALUE;

  /**
   * Returns whether the launcher has told the JVM to return freed memory. Asking the JVM itself,
   * like {@link #trim}, would load some 300 classes of JMX.
   */
  static boolean isTrimmedByJava() {
    return Boolean.getBoolean("defradb.native.trimmed");
  }

  /**
   * Makes large blocks of native memory return to the system as soon as they are freed, unless the
   * environment configures allocation. Does nothing with other C libraries.
   */
  static void returnLargeBlocks() {
    if (Files.exists(STATUS) && VARIABLES.stream().allMatch(it -> System.getenv(it) == null)) {
      try {
        NativeLibrary.getProcess()
            .getFunction("mallopt")
            .invokeInt(new Object[] {LARGE_BLOCK_OPTION, LARGE_BLOCK_BYTES});
      } catch (LinkageError another) {
        LOG.debug("Cannot configure native memory, using the C library's defaults", another);
      }
    }
  }

  /**
   * Returns free memory if the process has grown since its smallest size. Does nothing on other
   * systems.
   */
  @Override
  public void run() {
    long bytes = residentBytes();
    if (leastBytes < bytes - GROWTH_BYTES_MIN) {
      trim();
      leastBytes = residentBytes();
    } else {
      leastBytes = Math.min(leastBytes, bytes);
    }
  }

  /** Returns the resident memory of the process; 0 = unknown. */
  static long residentBytes() {
    try {
      for (String line : Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1)) {
        if (line.startsWith("VmRSS:")) {
          return Long.parseLong(line.replaceAll("\\D", "")) << 10;
        }
      }
    } catch (IOException notLinux) {
      return 0;
    }
    return 0;
  }

  /**
   * Returns free native memory by the JVM's own command, which knows the C library and needs
   * neither rights nor flags.
   */
  static void trim() {
    try {
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "systemTrimNativeHeap",
              new Object[0],
              new String[0]);
    } catch (JMException | RuntimeException | LinkageError unsupported) {
      // Other C libraries, and JVMs without the command, have no such heaps or keep them.
    }
  }
}
