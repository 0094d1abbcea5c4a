/**
 * The contract between the node's HTTP server and its endpoints: operations, calls, responses,
 * callers and client transactions.
 *
 * <p>An {@link io.defradb.http.Endpoint} is one operation of the API. It holds its path, parameters
 * and OpenAPI text ({@link io.defradb.http.Operation}) and turns an {@link
 * io.defradb.http.HttpCall} into a {@link io.defradb.http.Response}. The endpoints are in {@code
 * http.endpoint.<noun>}. The server consists of {@code connection}, {@code request}, {@code
 * browser}, {@code dispatch} and {@code scheduling}. Server and endpoints know each other only
 * through this package, which uses no Netty type.
 */
@NullMarked
package io.defradb.http;

import org.jspecify.annotations.NullMarked;
