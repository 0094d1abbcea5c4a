/** Reads and combines the GraphQL filters that settings, signals and offsets contain. */
@NullMarked
package io.defradb.connect.source.filter;

import org.jspecify.annotations.NullMarked;
