/** HTTP endpoints that create, list and drop secondary indexes. */
@NullMarked
package io.defradb.http.endpoint.index;

import org.jspecify.annotations.NullMarked;
