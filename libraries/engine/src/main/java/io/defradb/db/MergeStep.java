package io.defradb.db;

import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of one transaction that merges commits. A step that needs more than twice
 * {@link PeerMemory#stepBytes}, for a large value or a long plan, waits until no other step does.
 * Close it after its transaction. Not thread-safe.
 */
public final class MergeStep implements AutoCloseable {
  private static final PeerMemory OF_PROCESS = PeerMemory.ofProcess();

  private final PeerMemory limits;
  private final @Nullable Semaphore largeSteps;
  private final @Nullable Cid delivered;
  private long usedBytes;
  private boolean isLarge;
  private boolean isPlanPartial;

  /**
   * Begins a step.
   *
   * @param largeSteps has one permit; {@code null} = the step never waits
   * @param delivered the newest commit of the history, if the step merges only one
   */
  public MergeStep(PeerMemory limits, @Nullable Semaphore largeSteps, @Nullable Cid delivered) {
    this.limits = limits;
    this.largeSteps = largeSteps;
    this.delivered = delivered;
  }

  /** Returns a step that suits the heap, and takes no turns with others. */
  public static MergeStep independent() {
    return new MergeStep(OF_PROCESS, null, null);
  }

  public PeerMemory limits() {
    return limits;
  }

  public @Nullable Cid delivered() {
    return delivered;
  }

  /** Counts memory that the transaction holds until its end. May block. */
  public void use(long bytes) {
    usedBytes += bytes;
    useBriefly(0);
  }

  /** Waits until the transaction may use more memory for a moment. */
  public void useBriefly(long bytes) {
    if (!isLarge && largeSteps != null && usedBytes + bytes > 2 * limits.stepBytes()) {
      largeSteps.acquireUninterruptibly();
      isLarge = true;
    }
  }

  /** Returns whether further merges need another transaction. */
  public boolean isFull() {
    return usedBytes >= limits.stepBytes();
  }

  public void notePartialPlan() {
    isPlanPartial = true;
  }

  /** Returns whether a history was too long to examine its newer commits in this step. */
  public boolean isPlanPartial() {
    return isPlanPartial;
  }

  @Override
  public void close() {
    if (isLarge && largeSteps != null) {
      isLarge = false;
      largeSteps.release();
    }
  }
}
