/** HTTP endpoints that add database views and refresh materialized ones. */
@NullMarked
package io.defradb.http.endpoint.view;

import org.jspecify.annotations.NullMarked;
