package io.defradb.db.keys;

import io.defradb.multiformats.Cid;

/**
 * The CID and height of a head of a commit history: a block that no other block of that history has
 * as a parent.
 */
public record Head(Cid cid, long height) {}
