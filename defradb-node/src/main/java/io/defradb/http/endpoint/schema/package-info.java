/** HTTP endpoints that add, patch and describe collection schemas and activate their versions. */
@NullMarked
package io.defradb.http.endpoint.schema;

import org.jspecify.annotations.NullMarked;
