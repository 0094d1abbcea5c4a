/** Tests how clients follow changes: the feed, GraphQL subscriptions and offline clients. */
@NullMarked
package io.defradb.node.changes;

import org.jspecify.annotations.NullMarked;
