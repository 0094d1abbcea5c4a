package io.defradb.db.account;

import java.time.Instant;

/**
 * Documents that are added to a note.
 *
 * @param collection its name; empty if it is not known
 * @param docId empty if the documents are not known
 * @param detail what has happened, and the remedy
 */
public record NewNote(
    Notice cause,
    String collection,
    String docId,
    long count,
    String detail,
    Cure cure,
    Instant time) {}
