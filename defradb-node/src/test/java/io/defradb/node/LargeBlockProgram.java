package io.defradb.node;

/**
 * Frees a large block of native memory, allocates a smaller one, and prints whether the system gets
 * the memory back automatically.
 */
final class LargeBlockProgram {
  private static final long LARGE_BYTES = 20L << 20;
  private static final long SMALLER_BYTES = 1L << 20;

  /** The bit in the size field before a block that marks it as a separate mapping of glibc. */
  private static final long MAPPED_ALONE = 2;

  private LargeBlockProgram() {}

  /** Runs the program. Any argument applies the settings of a node first. */
  public static void main(String[] arguments) throws Throwable {
    if (arguments.length > 0) {
      NativeMemory.returnLargeBlocks();
    }
    Malloc.free(Malloc.allocate(LARGE_BYTES));
    long block = Malloc.allocate(SMALLER_BYTES);
    System.out.println((Malloc.sizeField(block) & MAPPED_ALONE) != 0);
  }
}
