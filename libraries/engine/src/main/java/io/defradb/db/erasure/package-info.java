/**
 * Issues, stores and carries out orders to erase documents, and collects the receipts of other
 * nodes. The entry point is {@link io.defradb.db.erasure.Erasures}.
 */
@NullMarked
package io.defradb.db.erasure;

import org.jspecify.annotations.NullMarked;
