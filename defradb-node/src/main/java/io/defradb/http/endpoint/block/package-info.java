/** The HTTP endpoint that verifies the signature of a commit block. */
@NullMarked
package io.defradb.http.endpoint.block;

import org.jspecify.annotations.NullMarked;
