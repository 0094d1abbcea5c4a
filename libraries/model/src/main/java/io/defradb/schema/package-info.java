/**
 * The definitions of document collections: versions, fields, relations, indexes, and the hashes
 * that identify schemas. Subpackages patch and validate them. This package does no I/O.
 */
@NullMarked
package io.defradb.schema;

import org.jspecify.annotations.NullMarked;
