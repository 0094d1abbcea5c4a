/**
 * The schema service. Manages collections in a transaction: adds them from SDL, patches, activates,
 * indexes and describes them. {@link io.defradb.ddl.CollectionEditor} is the entry point. It
 * applies the results of {@code graphql.sdl} and {@code schema}, which have no I/O, to the catalog.
 */
@NullMarked
package io.defradb.ddl;

import org.jspecify.annotations.NullMarked;
