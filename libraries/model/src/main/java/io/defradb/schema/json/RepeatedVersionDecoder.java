package io.defradb.schema.json;

import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes the stored versions of a catalog. Each change of a type gives all types with a relation a
 * version that differs only in its IDs. Such versions are parsed once, and share their fields in
 * memory. Not thread-safe.
 */
public final class RepeatedVersionDecoder {
  private static final Pattern IDS =
      Pattern.compile(
          "\\{\"v\":1,\"name\":\"\\w+\",\"version\":\"([\\w-]+)\",\"collection\":\"[\\w-]+\",\"sources\":\\[\\{\"collection\":\"([\\w-]+)\",\"transform\":null}]");

  private final CollectionVersionCodec codec = new CollectionVersionCodec();
  private final Map<String, CollectionVersion> byOtherContent = new HashMap<>();

  /** Decodes like {@link CollectionVersionCodec#decode}. */
  public CollectionVersion decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    Matcher ids = IDS.matcher(text);
    if (!ids.lookingAt()) {
      return codec.decode(bytes);
    }
    String versionId = ids.group(1);
    String otherContent =
        (text.substring(0, ids.start(2)) + text.substring(ids.end(2))).replace(versionId, "");
    CollectionVersion first =
        byOtherContent.computeIfAbsent(otherContent, absent -> codec.decode(bytes));
    if (first.versionId().equals(versionId)) {
      return first;
    }
    return first.isActive() || first.isAwaited()
        ? codec.decode(bytes)
        : first
            .repeatedAs(versionId)
            .withSources(List.of(new CollectionVersion.Source.Collection(ids.group(2), null)))
            .withFieldNumbers(first.fieldNumbers());
  }
}
