package io.defradb.connect.consumer;

/** Tells the events of snapshots from the events of grants, which both have the operation r. */
public final class EventOperation {
  private EventOperation() {}

  /**
   * Returns the operation by which a writer orders an event. A snapshot replaces all earlier
   * events. The event of a grant can be repeated after newer events, so it counts as a create.
   *
   * @param snapshot the event's {@code source.snapshot}
   */
  public static String of(String op, String snapshot) {
    return op.equals("r") && snapshot.equals("false") ? "c" : op;
  }
}
