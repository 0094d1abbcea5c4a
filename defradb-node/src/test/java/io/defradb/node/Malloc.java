package io.defradb.node;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Allocates and frees memory with the C library, as the store does. */
@SuppressWarnings("restricted")
final class Malloc {
  private static final MethodHandle MALLOC =
      function("malloc", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG));
  private static final MethodHandle FREE = function("free", FunctionDescriptor.ofVoid(JAVA_LONG));

  private Malloc() {}

  /** Returns the address of a new block, all of which is resident. */
  static long allocate(long bytes) throws Throwable {
    long address = (long) MALLOC.invokeExact(bytes);
    MemorySegment.ofAddress(address).reinterpret(bytes).fill((byte) 1);
    return address;
  }

  static void free(long address) throws Throwable {
    FREE.invokeExact(address);
  }

  /** Returns glibc's size field, which precedes a block. */
  static long sizeField(long address) {
    return MemorySegment.ofAddress(address - Long.BYTES).reinterpret(Long.BYTES).get(JAVA_LONG, 0);
  }

  private static MethodHandle function(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }
}
