/**
 * The header by which the sink recognizes the records of its own node's source: {@link
 * io.defradb.connect.origin.RecordOrigin}. It depends on neither connector.
 */
@NullMarked
package io.defradb.connect.origin;

import org.jspecify.annotations.NullMarked;
