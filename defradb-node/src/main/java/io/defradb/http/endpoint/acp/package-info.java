/**
 * HTTP endpoints for access control: policies, permissions on documents, and permissions to
 * administer the node.
 */
@NullMarked
package io.defradb.http.endpoint.acp;

import org.jspecify.annotations.NullMarked;
