package io.defradb.http.endpoint.p2p;

import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.document.JsonWriter;
import io.defradb.replication.Warning;
import java.util.List;

/** Writes the entries of an account and warnings, for a node and for the members of a fleet. */
public final class AccountJson {
  /** The properties that {@link #write} adds, for a schema. */
  public static final String PROPERTIES =
      """
      "pending":{"type":"integer"},"pendingAgeSeconds":{"type":"integer"},
      "withheld":{"type":"integer"},"lost":{"type":"integer"},
      "entries":{"type":"array","items":{"type":"object","properties":{"id":{"type":"string"},
      "state":{"type":"string","enum":["withheld","lost"]},"reason":{"type":"string"},
      "collection":{"type":"string"},"count":{"type":"integer"},
      "docIDs":{"type":"array","items":{"type":"string"}},"remedy":{"type":"string"},
      "text":{"type":"string"},"manual":{"type":"string"}}}},
      "warnings":{"type":"array","items":{"type":"object","properties":{"id":{"type":"string"},
      "cause":{"type":"string"},"collection":{"type":"string"},"count":{"type":"integer"},
      "docIDs":{"type":"array","items":{"type":"string"}},
      "since":{"type":"string","format":"date-time"},"text":{"type":"string"},
      "manual":{"type":"string"}}}}\
      """;

  private AccountJson() {}

  /** Adds properties to an open object. */
  public static JsonWriter write(JsonWriter json, Account account, List<Warning> warnings) {
    json.name("pending").number(account.pending());
    json.name("pendingAgeSeconds").number(account.pendingAge().toSeconds());
    for (AccountEntry.State state : AccountEntry.State.values()) {
      json.name(state.label()).number(account.count(state));
    }
    json.name("entries").beginArray();
    for (AccountEntry entry : account.entries()) {
      json.beginObject().name("id").string(entry.id()).name("state").string(entry.state().label());
      json.name("reason").string(entry.reason());
      documents(json, entry.collection(), entry.count(), entry.samples());
      json.name("remedy").string(entry.remedy()).name("text").string(entry.text());
      json.name("manual").string(Notice.manual(entry.reason())).endObject();
    }
    json.endArray().name("warnings").beginArray();
    for (Warning warning : warnings) {
      json.beginObject().name("id").string(warning.id()).name("cause").string(warning.cause());
      documents(json, warning.collection(), warning.count(), warning.samples());
      json.name("since").string(warning.since().toString());
      json.name("text").string(warning.text());
      json.name("manual").string(Notice.manual(warning.cause())).endObject();
    }
    return json.endArray();
  }

  private static void documents(JsonWriter json, String collection, long count, List<String> ids) {
    json.name("collection").string(collection).name("count").number(count);
    PeerJson.write(json.name("docIDs"), ids);
  }
}
