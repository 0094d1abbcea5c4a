/**
 * Maps classes to types and objects to documents, by Jackson's rules. The entry point is {@link
 * io.defradb.objects.mapping.ClassMapping}.
 */
@NullMarked
package io.defradb.objects.mapping;

import org.jspecify.annotations.NullMarked;
