/**
 * Decodes JSON whose members have expected types. A {@link io.defradb.json.JsonShape} declares the
 * types, {@link io.defradb.json.JsonDecoder} checks a value against it and returns its {@link
 * io.defradb.json.JsonMembers}, and a {@link io.defradb.json.JsonWording} words the errors. {@link
 * io.defradb.json.JsonTrees} parses the text before. {@link io.defradb.json.MemberCheck} rejects
 * the unknown and empty members of what a user has written.
 */
@NullMarked
package io.defradb.json;

import org.jspecify.annotations.NullMarked;
