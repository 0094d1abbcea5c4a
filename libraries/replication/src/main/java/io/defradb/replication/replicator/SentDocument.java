package io.defradb.replication.replicator;

/**
 * A record that a replicator with a document filter has pushed a given document to its peer, and
 * whether the peer still receives that document's changes.
 *
 * @param isUpdated whether the peer receives its changes; false after it has ceased to match
 */
record SentDocument(String collectionId, String docId, boolean isUpdated) {}
