/**
 * Reads, writes and describes the JSON bodies of the routes that the Go node lacks. Each body is
 * declared once, as a record. {@link io.defradb.http.body.JsonRecords} converts it, and {@link
 * io.defradb.http.body.RecordSchemas} derives its schema for the OpenAPI document.
 *
 * <ul>
 *   <li>A field has the name of its component, without the prefix {@code is}, or the name of its
 *       {@code @JsonProperty}.
 *   <li>In a request, an omitted field is {@code null} if it is {@code @Nullable}, and otherwise
 *       empty, zero or false. Unknown fields are rejected.
 *   <li>A response omits a field that is {@code null}, unless it has {@code @JsonInclude(ALWAYS)}.
 *   <li>Enum constants are in lower case. Instants, DocIDs and CIDs are strings.
 *   <li>An {@code ObjectNode} is any object, and a {@code JsonNode} is an object or a string.
 * </ul>
 */
@NullMarked
package io.defradb.http.body;

import org.jspecify.annotations.NullMarked;
