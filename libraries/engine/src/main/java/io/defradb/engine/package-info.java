/**
 * Opens a key-value store together with the document database, change feed and background threads
 * that use it. {@link io.defradb.engine.DatabaseEngine} is the entry point for a node and for an
 * embedded database.
 */
@NullMarked
package io.defradb.engine;

import org.jspecify.annotations.NullMarked;
