package io.defradb.cli.client;

import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.CommandException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonType;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.v019.json.GoJsonWording;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Builds the JSON body of an HTTP request that a CLI command sends to a node. Members that are
 * given as JSON are copied unchanged, so that no number changes.
 */
final class JsonBody {
  private static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_JSON);

  private final StringJoiner members = new StringJoiner(",", "{", "}");

  static JsonBody object() {
    return new JsonBody();
  }

  JsonBody text(String name, String value) {
    return json(name, quoted(value));
  }

  /** Adds the value of a flag, if it is given. */
  JsonBody text(String name, Optional<String> value) {
    return value.map(it -> text(name, it)).orElse(this);
  }

  /** Adds a list unless it is empty. */
  JsonBody textsIfAny(String name, Collection<String> values) {
    return values.isEmpty() ? this : texts(name, values);
  }

  /** Adds an object unless it is empty. */
  JsonBody textsIfAny(String name, Map<String, String> values) {
    JsonBody object = object();
    values.forEach(object::text);
    return values.isEmpty() ? this : json(name, object.toString());
  }

  JsonBody texts(String name, Collection<String> values) {
    return json(name, array(values));
  }

  JsonBody flag(String name, boolean value) {
    return json(name, Boolean.toString(value));
  }

  /**
   * Adds a member.
   *
   * @param value a JSON text
   */
  JsonBody json(String name, String value) {
    members.add(quoted(name) + ":" + value);
    return this;
  }

  byte[] bytes() {
    return utf8(members.toString());
  }

  @Override
  public String toString() {
    return members.toString();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String array(Collection<String> values) {
    var array = new StringJoiner(",", "[", "]");
    values.forEach(value -> array.add(quoted(value)));
    return array.toString();
  }

  static String quoted(String value) {
    return JsonInput.quoted(value);
  }

  /** Returns {@code text} if it is a JSON object or null; otherwise throws INVALID_JSON. */
  static String checkedObject(String text) throws IOException {
    return checked(text, Simple.OBJECT);
  }

  /**
   * Returns {@code text} if it is a JSON list of objects or null; otherwise throws INVALID_JSON.
   */
  static String checkedObjects(String text) throws IOException {
    return checked(text, new ListOf(Simple.OBJECT));
  }

  private static String checked(String text, JsonType type) throws IOException {
    DECODER.check(NodeCall.parse(utf8(checked(text))), type, null);
    return text;
  }

  /** Returns {@code text} if it is valid JSON; otherwise throws an error that names the cause. */
  static String checked(String text) {
    String fault = JsonSyntaxCheck.find(text);
    if (fault != null) {
      throw new CommandException(fault);
    }
    return text;
  }
}
