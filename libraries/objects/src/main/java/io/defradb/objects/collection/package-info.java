/**
 * Implements typed collections, their queries and their listeners on a document store. The entry
 * point is {@link io.defradb.objects.collection.MappedStore}.
 */
@NullMarked
package io.defradb.objects.collection;

import org.jspecify.annotations.NullMarked;
