package io.defradb.replication.compact;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;

/**
 * The rebuilt blocks of one group.
 *
 * @param blocks by their computed CIDs; each follows the blocks that it links to
 * @param roots the blocks that are below no other block of the group
 */
public record BlockGroup(Map<Cid, Bytes> blocks, List<Cid> roots) {}
