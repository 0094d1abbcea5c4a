/**
 * An in-memory libp2p transport that simulates a network deterministically, for tests. {@link
 * io.defradb.libp2p.transport.memory.MemoryNetwork} transfers the bytes and runs all event loops on
 * one seeded schedule, so a seed reproduces a run.
 */
@NullMarked
package io.defradb.libp2p.transport.memory;

import org.jspecify.annotations.NullMarked;
