/**
 * The GraphQL lexer and parsers, with their syntax trees and syntax errors. {@link
 * io.defradb.graphql.syntax.OperationParser} parses requests, {@link
 * io.defradb.graphql.syntax.SdlParser} parses type definitions. These parsers were written for
 * DefraDB because users see the texts and positions of their errors, because they have limits for
 * any input, and because they need no warm-up when a node starts. This package does not depend on
 * collections.
 */
@NullMarked
package io.defradb.graphql.syntax;

import org.jspecify.annotations.NullMarked;
