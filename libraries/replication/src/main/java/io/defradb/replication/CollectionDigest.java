package io.defradb.replication;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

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
    @JsonProperty("Collection") String collection,
    @JsonProperty("CollectionID") String collectionId,
    @JsonProperty("Documents") @JsonPropertyDescription("With deleted ones") long documents,
    @JsonProperty("Digest") String digest) {}
