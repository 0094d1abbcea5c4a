package io.defradb.replication;

/**
 * A hash of all documents of a collection, which users compare between nodes to check that the
 * replicas have converged.
 *
 * @param collection its name
 * @param collectionId ID of the collection's first version
 * @param documents number of documents, including deleted ones
 * @param digest hexadecimal hash of the newest commits of all documents
 */
public record CollectionDigest(
    String collection, String collectionId, long documents, String digest) {}
