/**
 * File utilities: creates files and folders that only their owner can read, and syncs them to disk.
 */
@NullMarked
package io.defradb.file;

import org.jspecify.annotations.NullMarked;
