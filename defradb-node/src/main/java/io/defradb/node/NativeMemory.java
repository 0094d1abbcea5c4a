package io.defradb.node;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
   * Returns whether the launcher has told the JVM to return freed memory. Linking a foreign
   * function would slow the start.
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
      var mallopt = FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT);
      call("mallopt", mallopt, LARGE_BLOCK_OPTION, LARGE_BLOCK_BYTES);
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
      call("malloc_trim", FunctionDescriptor.of(JAVA_INT, JAVA_LONG), 0L);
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
   * Calls a function of glibc. Does nothing with other C libraries, and in a program without native
   * access, for which the JVM would print a warning.
   */
  @SuppressWarnings("restricted")
  private static void call(String name, FunctionDescriptor descriptor, Object... arguments) {
    if (NativeMemory.class.getModule().isNativeAccessEnabled()) {
      Linker linker = Linker.nativeLinker();
      linker
          .defaultLookup()
          .find(name)
          .ifPresent(function -> {
            try {
              linker.downcallHandle(function, descriptor).invokeWithArguments(arguments);
            } catch (Throwable unexpected) {
              throw new IllegalStateException("cannot call " + name, unexpected);
            }
          });
    }
  }
}
