/**
 * Rebuilds documents and indexes from the log ({@code Rebuild}), and recovers lost documents
 * ({@code Recovery}).
 */
@NullMarked
package io.defradb.db.repair;

import org.jspecify.annotations.NullMarked;
