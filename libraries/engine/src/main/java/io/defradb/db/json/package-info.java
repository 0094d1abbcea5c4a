/**
 * Reads and writes single documents as JSON. {@link io.defradb.db.json.JsonDocuments} is the entry
 * point.
 */
@NullMarked
package io.defradb.db.json;

import org.jspecify.annotations.NullMarked;
