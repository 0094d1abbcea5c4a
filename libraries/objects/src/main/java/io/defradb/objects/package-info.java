/**
 * Collections of records and beans, with one API for the embedded database and for a remote node.
 * The entry point is {@link io.defradb.objects.ObjectStore}.
 */
@NullMarked
package io.defradb.objects;

import org.jspecify.annotations.NullMarked;
