/**
 * Reads stored documents and commits: by key, by range, by index or as of a commit. A read never
 * writes.
 */
@NullMarked
package io.defradb.db.fetch;

import org.jspecify.annotations.NullMarked;
