package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The CID and height of a latest commit of a document or collection, which {@code defradb migrate}
 * compares between the old and the new node. A history has several heads while concurrent commits
 * are not merged.
 *
 * @param height one more than the largest height among the commits below
 */
record Head(String cid, long height) {
  /**
   * The fields that a request for commits selects. Without the signature, v0.19.0 fails on signed
   * commits.
   */
  static final String FIELDS = "{cid height schemaVersionId signature{type}}";

  static Head of(JsonNode commit) {
    return new Head(commit.path("cid").asText(), commit.path("height").asLong());
  }

  /**
   * Parses {@code [{"cid","height"}]}. The result is sorted, so that equal heads are equal lists.
   */
  static List<Head> all(JsonNode commits) {
    List<Head> heads = new ArrayList<>();
    commits.forEach(commit -> heads.add(of(commit)));
    heads.sort(Comparator.comparing(Head::cid));
    return heads;
  }
}
