/**
 * Random routine operations on a real node, broker, worker, catalog and S3 server. {@code
 * LakeOperationsTest} is the entry point.
 */
@NullMarked
package io.defradb.interop.operations;

import org.jspecify.annotations.NullMarked;
