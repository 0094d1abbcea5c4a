/**
 * Transfers a whole missing sub-DAG in one round trip, between Java nodes: a node requests the
 * blocks that it lacks, names the commits that it has, and receives everything in between. The
 * entry points are {@link io.defradb.replication.protocol.subdag.SubDags} and {@link
 * io.defradb.replication.protocol.subdag.SubDagRequest}. Must depend neither on the purpose of the
 * blocks nor on the store. The wire format is described in {@code docs/formats/sub-dag.md}.
 */
@org.jspecify.annotations.NullMarked
package io.defradb.replication.protocol.subdag;
