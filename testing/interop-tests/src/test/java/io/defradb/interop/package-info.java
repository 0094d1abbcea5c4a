/**
 * Transforms and sinks of other projects, where possible real and unconfigured, with topics that
 * the source connector writes from a running node.
 */
@NullMarked
package io.defradb.interop;

import org.jspecify.annotations.NullMarked;
