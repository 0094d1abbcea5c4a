package io.defradb.replication.testing;

/** The types of simulated nodes: with an index, with counters, branchable, and protected. */
public final class SimulatedTypes {
  public static final String SDL =
      "type User { name: String @index age: Int points: Int @crdt(type: pncounter) weight: Float"
          + " @crdt(type: pncounter) } type Event @branchable { text: String count: Int @crdt(type:"
          + " pcounter) }"
          + ProtectedNotes.SDL;

  private SimulatedTypes() {}
}
