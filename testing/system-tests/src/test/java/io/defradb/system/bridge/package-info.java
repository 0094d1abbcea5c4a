/**
 * Runs node, broker and a distributed Connect worker as real processes with both connectors. All
 * tests of the module share these servers, because a worker takes long to start.
 */
@NullMarked
package io.defradb.system.bridge;

import org.jspecify.annotations.NullMarked;
