/**
 * The schema catalog: stores the schema versions of all collections, and lets a transaction read
 * and change them.
 */
@NullMarked
package io.defradb.db.catalog;

import org.jspecify.annotations.NullMarked;
