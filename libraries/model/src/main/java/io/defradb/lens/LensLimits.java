package io.defradb.lens;

/**
 * The limits on size, memory, time and output of the untrusted WebAssembly modules (lenses) that
 * transform documents for schema migrations and views.
 *
 * @param moduleBytesMax size of a WASM binary
 * @param memoryPagesMax memory of all modules of a lens together, in pages of 64 KiB
 * @param tableEntriesMax entries of each table of a module
 * @param itemBytesMax JSON size of an input or output item
 * @param callMillisMax time to produce one item
 * @param fetchMillisMax time to download a module from another server
 * @param itemsMadeMax output items per input item
 * @param modulesMax cached compiled modules
 */
public record LensLimits(
    int moduleBytesMax,
    int memoryPagesMax,
    int tableEntriesMax,
    int itemBytesMax,
    long callMillisMax,
    long fetchMillisMax,
    int itemsMadeMax,
    int modulesMax) {
  public static final LensLimits DEFAULT =
      new LensLimits(8 << 20, 1024, 100_000, 16 << 20, 5_000, 30_000, 1_000, 32);
}
