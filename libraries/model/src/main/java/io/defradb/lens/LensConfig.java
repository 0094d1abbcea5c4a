package io.defradb.lens;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonMembers;
import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of a lens, a transform for schema migrations and views: the WebAssembly modules
 * that process JSON objects, in order, and their arguments.
 *
 * @param isWritten whether the configuration contains a list, even an empty one; otherwise
 *     descriptions show null
 */
public record LensConfig(List<Module> modules, boolean isWritten) {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final int MODULES_MAX = 64;

  /**
   * One module of a lens.
   *
   * @param path {@code file:}, {@code http:} or {@code https:} URL of the WASM binary
   * @param isInverse whether the module's inverse transformation is used
   * @param argumentsJson JSON object passed to the module before its first item; {@code {}} or
   *     {@code null} = none
   */
  public record Module(String path, boolean isInverse, String argumentsJson) {}

  public LensConfig {
    modules = List.copyOf(modules);
  }

  public LensConfig(List<Module> modules) {
    this(modules, true);
  }

  /** Returns the inverse lens: the modules in reverse order, each inverted. */
  public LensConfig inverted() {
    var back = new ArrayList<Module>();
    for (Module module : modules.reversed()) {
      back.add(new Module(module.path(), !module.isInverse(), module.argumentsJson()));
    }
    return new LensConfig(back);
  }

  /** Returns the JSON form used in descriptions. */
  public String toJson() {
    ObjectNode lens = MAPPER.createObjectNode();
    if (!isWritten) {
      return lens.putNull("Lenses").toString();
    }
    ArrayNode list = lens.putArray("Lenses");
    for (Module module : modules) {
      ObjectNode node = list.addObject();
      node.put("Path", module.path()).put("Inverse", module.isInverse());
      node.putRawValue("Arguments", new RawValue(module.argumentsJson()));
    }
    return lens.toString();
  }

  /**
   * Parses {@code {"Lenses": [{"Path", "Inverse", "Arguments"}]}}. Names are case-insensitive, and
   * missing members are empty.
   *
   * @throws DefraException INVALID_JSON, TOO_LARGE
   */
  public static LensConfig parse(String json) {
    JsonNode tree;
    try {
      tree = MAPPER.readTree(json);
    } catch (JsonProcessingException e) {
      throw new DefraException(ErrorCode.INVALID_JSON, "the lens is not valid JSON", e);
    }
    var modules = new ArrayList<Module>();
    JsonNode lenses = new JsonMembers(tree).get("Lenses");
    for (JsonNode lens : lenses) {
      if (modules.size() == MODULES_MAX) {
        throw new DefraException(
            ErrorCode.TOO_LARGE, "a lens has too many modules", "Max", MODULES_MAX);
      }
      var module = new JsonMembers(lens);
      JsonNode arguments = module.get("Arguments");
      modules.add(
          new Module(
              module.text("Path"),
              module.flag("Inverse"),
              arguments.isObject() ? arguments.toString() : "null"));
    }
    return new LensConfig(modules, lenses.isArray());
  }
}
