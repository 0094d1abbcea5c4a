/**
 * HTTP endpoints that describe, patch and delete collection definitions. Documents have a package
 * of their own.
 */
@NullMarked
package io.defradb.http.endpoint.collection;

import org.jspecify.annotations.NullMarked;
