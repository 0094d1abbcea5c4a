/** Secondary indexes: maintained with each document, searched by value, optionally unique. */
@NullMarked
package io.defradb.db.index;

import org.jspecify.annotations.NullMarked;
