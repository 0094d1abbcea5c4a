package io.defradb.http.endpoint.documents;

import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.json.JsonDocuments;
import io.defradb.db.json.JsonFields;
import io.defradb.document.DocId;
import io.defradb.document.DocumentJson;
import io.defradb.document.JsonValueReader;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.json.JsonShape;
import io.defradb.schema.CollectionVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/collections/{name}}, which creates one document or a list
 * of them atomically.
 */
record CreateDocumentsEndpoint() implements Endpoint {
  private static final String SKIP_EXISTING = "skipExisting";
  private static final String SKIP_EQUAL = "skipEqual";
  private static final String UPSERT = "upsert";
  private static final String FILL = "fill";
  private static final String EXCLUSIVE = "exclusive";
  private static final String RETURN_IDS = "returnIDs";
  private static final int PARSED_TOGETHER_BYTES_MAX = 1 << 20;

  @Override
  public Operation operation() {
    return Operations.onCollection(
            Method.POST, "collection_create", "Create documents in a collection")
        .queryFlag("encrypt", "Encrypt the whole document")
        .query("encryptFields", "Names of the fields to encrypt, separated by commas")
        .queryFlag(SKIP_EXISTING, "Skip existing documents")
        .queryFlag(
            SKIP_EQUAL,
            "Skip existing documents, unless they are deleted or their key has other values")
        .queryFlag(UPSERT, "Update the documents whose key or _docID exists; counters are totals")
        .queryFlag(
            FILL,
            "Set only the empty fields of the documents whose key or _docID exists, and create none")
        .queryFlag(
            EXCLUSIVE,
            "Conflict with concurrent transactions that also give this flag for the collection")
        .query(
            RETURN_IDS,
            "Return the DocIDs in the order of the input. Generated clients send it by default, because the body is empty without the parameter",
            "{\"type\":\"boolean\",\"default\":true}")
        .answers(
            JsonShape.of("created")
                .texts("DocIDs")
                .integer("Created")
                .integer("Existing")
                .integer("Missing")
                .schema())
        .jsonBody(
            "{\"oneOf\":["
                + SharedSchema.DOCUMENT.one()
                + ","
                + SharedSchema.DOCUMENT.list()
                + "]}");
  }

  @Override
  public boolean takesElementsInTurn(byte[] body) {
    return body.length > PARSED_TOGETHER_BYTES_MAX && DocumentJson.isArray(body);
  }

  @Override
  public Response handle(HttpCall call) {
    return Operations.inCollection(
        call, false, (transaction, collection) -> create(call, transaction, collection));
  }

  /**
   * Creates the documents. A long array is parsed twice, so that its values are never in memory
   * together.
   */
  private Response create(HttpCall call, Transaction transaction, CollectionVersion collection) {
    if (call.queryFlag(EXCLUSIVE)) {
      new JsonDocuments(transaction, call.principal(), collection).excludeOthers();
    }
    var fields = new JsonFields(collection);
    byte[] body = call.body();
    var creation = new Creation(call, transaction, collection);
    if (takesElementsInTurn(body)) {
      int count = count(body);
      forEach(body, documents(body, fields), count, creation::check);
      forEach(body, documents(body, fields), count, creation::create);
    } else if (DocumentJson.isArray(body)) {
      List<Map<String, Value>> documents = DocumentJson.parseAll(body, fields);
      forEach(body, documents.iterator()::next, documents.size(), creation::check);
      forEach(body, documents.iterator()::next, documents.size(), creation::create);
    } else {
      Map<String, Value> document = DocumentJson.parse(body, fields);
      creation.check(document);
      creation.create(document);
    }
    return creation.answer();
  }

  /** Applies an action to each document. A failure says which document it is about. */
  private static void forEach(
      byte[] array,
      Supplier<Map<String, Value>> documents,
      int count,
      Consumer<Map<String, Value>> action) {
    for (int i = 0; i < count; i++) {
      try {
        action.accept(documents.get());
      } catch (DefraException failure) {
        throw DocumentJson.inArray(failure, array, i, count);
      }
    }
  }

  private static Supplier<Map<String, Value>> documents(byte[] array, JsonFields fields) {
    var texts = new JsonValueReader(new ByteArrayInputStream(array));
    return () -> DocumentJson.parse(Objects.requireNonNull(next(texts)), fields);
  }

  private static int count(byte[] array) {
    var texts = new JsonValueReader(new ByteArrayInputStream(array));
    int count = 0;
    while (next(texts) != null) {
      count++;
    }
    return count;
  }

  private static byte @Nullable [] next(JsonValueReader texts) {
    try {
      return texts.next();
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }

  /** What a request does with a document that exists. */
  private enum Mode {
    REJECT,
    SKIP_EXISTING,
    SKIP_EQUAL,
    UPSERT,
    FILL
  }

  private static Mode mode(HttpCall call) {
    boolean isCompared = call.queryFlag(SKIP_EQUAL);
    boolean isSkipping = isCompared || call.queryFlag(SKIP_EXISTING);
    boolean isUpsert = call.queryFlag(UPSERT);
    if (call.queryFlag(FILL)) {
      if (isSkipping || isUpsert || !encryption(call).isNone()) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "fill excludes upsert, skipExisting, skipEqual, encrypt and encryptFields");
      }
      return Mode.FILL;
    }
    if (isSkipping && isUpsert) {
      String skip = isCompared ? SKIP_EQUAL : SKIP_EXISTING;
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "give either upsert or " + skip + ", not both");
    }
    if (isSkipping) {
      return isCompared ? Mode.SKIP_EQUAL : Mode.SKIP_EXISTING;
    }
    return isUpsert ? Mode.UPSERT : Mode.REJECT;
  }

  /** The documents that one request creates. */
  private static final class Creation {
    private final DocumentWriter writer;
    private final JsonDocuments documents;
    private final CollectionVersion collection;
    private final EncryptionChoice encryption;
    private final Mode mode;
    private final @Nullable List<String> docIds;
    private final boolean isSingle;
    private @Nullable DocId last;
    private long created;
    private long existing;
    private long missing;

    Creation(HttpCall call, Transaction transaction, CollectionVersion collection) {
      this.writer = transaction.writer(call.principal());
      this.documents = new JsonDocuments(transaction, call.principal(), collection);
      this.collection = collection;
      this.docIds = call.queryFlag(RETURN_IDS) ? new ArrayList<>() : null;
      this.isSingle = !DocumentJson.isArray(call.body());
      this.encryption = encryption(call);
      this.mode = mode(call);
      if (mode == Mode.SKIP_EXISTING || mode == Mode.SKIP_EQUAL) {
        writer.forImports();
      }
    }

    void check(Map<String, Value> document) {
      if (mode != Mode.UPSERT && mode != Mode.FILL) {
        JsonFields.requireNoDocId(document);
      }
    }

    void create(Map<String, Value> document) {
      last =
          switch (mode) {
            case REJECT, SKIP_EXISTING, SKIP_EQUAL -> createOrSkip(document);
            case UPSERT -> documents.updateOrUpsert(document, encryption);
            case FILL -> fill(document);
          };
      if (docIds != null) {
        docIds.add(last == null ? "" : last.text());
      }
    }

    /** Returns the DocID; {@code null} if the values name no document. */
    private @Nullable DocId fill(Map<String, Value> document) {
      StoredDocument stored = documents.named(document).orElse(null);
      if (stored == null) {
        missing++;
        return null;
      }
      existing += documents.fill(stored, document) ? 0 : 1;
      return stored.docId();
    }

    /** Returns the DocID; {@code null} if a skipped document is hidden from the caller. */
    private @Nullable DocId createOrSkip(Map<String, Value> document) {
      try {
        DocId docId = writer.create(collection, document, encryption);
        created++;
        return docId;
      } catch (DefraException refused) {
        if (mode == Mode.REJECT || refused.code() != ErrorCode.DOCUMENT_EXISTS) {
          throw refused;
        }
        if (mode == Mode.SKIP_EQUAL) {
          documents.requireStored(document, refused);
        }
        existing++;
        return refused.context().get("DocID") instanceof DocId docId ? docId : null;
      }
    }

    /** Clients of the Go node expect no body, so only a flag asks for one. */
    Response answer() {
      boolean hasCounts = mode != Mode.REJECT && mode != Mode.UPSERT;
      if (!hasCounts && docIds == null) {
        return isSingle && last != null
            ? new Response.Created(collection.name() + "/" + last.text())
            : Response.empty();
      }
      var json = new JsonWriter().beginObject();
      if (hasCounts) {
        json.name("Created").number(created).name("Existing").number(existing);
      }
      if (mode == Mode.FILL) {
        json.name("Missing").number(missing);
      }
      if (docIds != null) {
        json.name("DocIDs").beginArray();
        docIds.forEach(json::string);
        json.endArray();
      }
      return Response.json(json.endObject());
    }
  }

  private static EncryptionChoice encryption(HttpCall call) {
    return new EncryptionChoice(
        call.queryFlag("encrypt"), Set.copyOf(call.queryList("encryptFields")));
  }
}
