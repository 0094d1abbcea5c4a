/**
 * HTTP endpoints that export documents to backup files on the node's machine and import them from
 * there.
 */
@NullMarked
package io.defradb.http.endpoint.backup;

import org.jspecify.annotations.NullMarked;
