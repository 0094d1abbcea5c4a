/**
 * Detects two running nodes that use one peer key, such as devices made from one image. The entry
 * point is {@link io.defradb.replication.clone.ClonedPeers}. The wire format is described in {@code
 * docs/formats/instance.md}.
 */
@org.jspecify.annotations.NullMarked
package io.defradb.replication.clone;
