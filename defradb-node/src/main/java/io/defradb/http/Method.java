package io.defradb.http;

/**
 * The HTTP request methods that the API's endpoints support, in the order of the {@code Allow}
 * header.
 */
public enum Method {
  DELETE,
  GET,
  PATCH,
  POST,
  PUT
}
