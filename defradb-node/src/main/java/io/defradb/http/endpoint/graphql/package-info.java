/**
 * HTTP endpoints that run GraphQL requests, sent directly or through Ethereum CCIP Read gateways
 * (EIP-3668).
 */
@NullMarked
package io.defradb.http.endpoint.graphql;

import org.jspecify.annotations.NullMarked;
