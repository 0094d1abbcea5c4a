/**
 * Access to files: private permissions, syncing to disk, unpacking of native libraries, removal of
 * abandoned files, a hash table on the disk, and the limit of open files.
 */
@NullMarked
package io.defradb.file;

import org.jspecify.annotations.NullMarked;
