/** Tests the access control of documents, fields and the node. */
@NullMarked
package io.defradb.node.access;

import org.jspecify.annotations.NullMarked;
