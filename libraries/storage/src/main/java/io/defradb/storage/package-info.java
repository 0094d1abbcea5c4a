/**
 * The interface of an ordered key-value store: snapshots, cursors, atomic batches. This package
 * must not know what keys and values mean.
 */
@NullMarked
package io.defradb.storage;

import org.jspecify.annotations.NullMarked;
