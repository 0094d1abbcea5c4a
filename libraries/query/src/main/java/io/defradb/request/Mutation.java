package io.defradb.request;

import io.defradb.document.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed GraphQL mutation that creates, updates, upserts or deletes documents, with the fields
 * that its response selects. Input maps have the given fields in the order written, with values
 * coerced to the fields' kinds; an explicit null is {@code Value.NULL}.
 */
public sealed interface Mutation extends RootField {
  String collection();

  /** Returns the selections of each changed document. */
  List<Selection> selections();

  /** Returns the DocIDs of the documents to change; null if not given. */
  default @Nullable List<String> docIds() {
    return null;
  }

  default @Nullable Filter filter() {
    return null;
  }

  /** Returns the selection that finds the documents and describes the response. */
  default Select selected() {
    return new Select(
        responseName(),
        collection(),
        collection(),
        docIds(),
        null,
        filter(),
        null,
        null,
        Page.WHOLE,
        false,
        selections());
  }

  /**
   * Creates documents.
   *
   * @param keepsOrder whether the response has the order of the inputs, not that of the DocIDs
   */
  record Create(
      String responseName,
      String collection,
      List<Map<String, Value>> inputs,
      boolean isEncrypted,
      Set<String> encryptedFields,
      boolean keepsOrder,
      List<Selection> selections)
      implements Mutation {}

  /**
   * Updates documents: all of them if neither {@code docIds} nor {@code filter} is given.
   *
   * @param input the new values; null changes nothing
   */
  record Update(
      String responseName,
      String collection,
      @Nullable List<String> docIds,
      @Nullable Filter filter,
      @Nullable Map<String, Value> input,
      List<Selection> selections)
      implements Mutation {}

  record Upsert(
      String responseName,
      String collection,
      Filter filter,
      Map<String, Value> create,
      Map<String, Value> update,
      List<Selection> selections)
      implements Mutation {}

  record Delete(
      String responseName,
      String collection,
      @Nullable List<String> docIds,
      @Nullable Filter filter,
      List<Selection> selections)
      implements Mutation {}
}
