/**
 * Keeps the entries of each index in the order of their values, as sorted runs that are derived
 * from the documents. {@link io.defradb.db.order.OrderMaintainer} writes them in the background,
 * and {@link io.defradb.db.order.IndexOrders} reads them for ranges and sorts.
 */
@NullMarked
package io.defradb.db.order;

import org.jspecify.annotations.NullMarked;
