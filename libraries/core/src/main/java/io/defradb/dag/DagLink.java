package io.defradb.dag;

import io.defradb.multiformats.Cid;

/**
 * A named link from one block of the Merkle DAG to another, by CID, such as from a document's
 * commit to the block of a changed field.
 *
 * @param name name of the field in a composite block; empty in a collection block
 */
public record DagLink(String name, Cid cid) {}
