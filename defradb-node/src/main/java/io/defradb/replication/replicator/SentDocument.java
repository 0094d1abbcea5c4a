package io.defradb.replication.replicator;

/**
 * Records that filtered replication has pushed a document to a peer, and whether the peer still
 * receives its changes.
 *
 * @param isUpdated whether the peer receives its changes; false after it has ceased to match
 */
record SentDocument(String collectionId, String docId, boolean isUpdated) {}
