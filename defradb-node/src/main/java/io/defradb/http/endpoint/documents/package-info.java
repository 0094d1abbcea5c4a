/** HTTP endpoints that create, read, update and delete the documents of a collection. */
@NullMarked
package io.defradb.http.endpoint.documents;

import org.jspecify.annotations.NullMarked;
