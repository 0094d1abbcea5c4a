package io.defradb.v019.policy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.policy.PolicyDraft;
import io.defradb.acp.policy.PolicyFault;
import io.defradb.acp.policy.PolicyParser;
import io.defradb.acp.policy.Resource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.EscapedHalfSurrogates;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text of an access control policy as JSON or, if that fails, as YAML. Safe for use by
 * many threads.
 */
public final class PolicyText implements PolicyParser {
  private static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_ARGUMENT);
  private static final JsonShape RESOURCE =
      JsonShape.of("types.ResourceShort")
          .text("doc")
          .named("permissions", JsonShape.of("types.PermissionShort").text("doc").text("expr"))
          .named(
              "relations",
              JsonShape.of("types.RelationShort").text("doc").texts("manages").texts("types"));
  private static final JsonShape POLICY =
      JsonShape.of("types.PolicyShort")
          .object("actor", JsonShape.of("types.ActorResource").text("doc").text("name"))
          .text("description")
          .with("meta", new MapOf(Simple.TEXT))
          .text("name")
          .named("resources", RESOURCE)
          .text("version");
  private static final String ACTOR = "actor";
  private static final String PREFIX =
      PolicyFault.BAD_INPUT.text("unmarshaling error")
          + ": "
          + PolicyFault.BAD_INPUT.text("invalid short policy")
          + ": ";

  @Override
  public PolicyDraft parse(String text) {
    try {
      JsonNode json = json(text);
      return draft(json == null ? PolicyYaml.read(trimmed(text.replace("\t", "    "))) : json);
    } catch (DefraException fault) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, PREFIX + fault.text());
    }
  }

  private static @Nullable JsonNode json(String text) {
    try (var parser = new EscapedHalfSurrogates(Json.MAPPER.createParser(text))) {
      return Json.MAPPER.readTree(parser);
    } catch (IOException notJson) {
      return null;
    }
  }

  /** Removes empty lines at the beginning and the end. */
  private static String trimmed(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && text.charAt(start) == '\n') {
      start++;
    }
    while (end > start && text.charAt(end - 1) == '\n') {
      end--;
    }
    return text.substring(start, end);
  }

  private static PolicyDraft draft(JsonNode json) {
    JsonMembers policy = DECODER.read(json, POLICY);
    String actor =
        policy.isSet("actor") ? new JsonMembers(policy.get("actor")).text("name") : ACTOR;
    return new PolicyDraft(
        policy.text("name"), actor, policy.map("resources", PolicyText::resource));
  }

  private static Resource resource(JsonMembers resource) {
    return new Resource(
        resource.map("permissions", permission -> permission.text("expr")),
        resource.map(
            "relations",
            relation -> new Resource.Relation(relation.texts("manages"), relation.texts("types"))));
  }

  /** Creates the mapper with the first policy: it is slow, and most nodes start without one. */
  private static final class Json {
    static final ObjectMapper MAPPER =
        new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }
}
