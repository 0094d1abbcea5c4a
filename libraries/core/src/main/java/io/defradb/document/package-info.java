/**
 * The data model of documents: field types, values with their CBOR and JSON forms, and document
 * IDs. {@link io.defradb.document.ValueConverter} turns all input into values. This package does no
 * I/O, except that {@link io.defradb.document.JsonValueReader} reads a stream.
 */
@NullMarked
package io.defradb.document;

import org.jspecify.annotations.NullMarked;
