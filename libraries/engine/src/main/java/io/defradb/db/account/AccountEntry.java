package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.db.log.ByteSink;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The documents of one collection whose changes are withheld or lost for one reason. It contains no
 * values of documents.
 *
 * @param reason the label of a {@link Reason}, possibly of one that only another release knows
 * @param collection its name; empty if the collection is not known
 * @param count the number of documents
 * @param samples at most {@value #SAMPLES_MAX} of their DocIDs; further ones are left out
 * @param acknowledgedSeq the end of the node's log when an earlier entry for this reason and
 *     collection was acknowledged; 0 if none was
 */
@PublicApi
public record AccountEntry(
    State state,
    String reason,
    String collection,
    long count,
    List<String> samples,
    long acknowledgedSeq) {
  private static final int ID_BYTES = 6;

  /** The greatest number of samples. */
  public static final int SAMPLES_MAX = 5;

  /** The states of a write that is neither delivered nor pending. */
  public enum State {
    /** The write is stored, and is not delivered until its cause is removed. */
    WITHHELD,
    /** The write will never take effect at its destination. */
    LOST;

    static State of(Notice reason) {
      return valueOf(reason.severity().name());
    }

    /** Returns {@code withheld} or {@code lost}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public AccountEntry {
    samples = samples.stream().limit(SAMPLES_MAX).toList();
  }

  /**
   * Returns the name by which an operator acknowledges the entry. It changes with the documents, so
   * an acknowledgement covers only what the operator has seen.
   */
  public String id() {
    var out = new ByteSink().text(reason).text(collection).varint(count).varint(acknowledgedSeq);
    samples.forEach(out::text);
    return Bytes.wrap(Sha256.hash(out.toBytes())).slice(0, ID_BYTES).toHex();
  }

  /** Creates an entry for {@code count} documents, of which {@code docIds} are some or all. */
  public static AccountEntry of(
      Reason reason, String collection, long count, Collection<DocId> docIds) {
    List<String> samples = docIds.stream().limit(SAMPLES_MAX).map(DocId::text).toList();
    return new AccountEntry(reason.state(), reason.label(), collection, count, samples, 0);
  }

  /**
   * Returns whether a backlog includes the documents, because their receiver does not show them.
   */
  public boolean isUnconfirmed() {
    return reason.equals(Reason.REJECTED.label())
        || reason.equals(Reason.NOT_APPLIED.label())
        || reason.equals(Reason.REVOKED.label());
  }

  /** Returns sentences that say what has happened, and what the operator can do. */
  public String remedy() {
    return Notice.ofAccount(reason)
        .map(Notice::remedy)
        .orElse("A newer release has recorded this reason. Its status has the remedy.");
  }

  /** Returns the entry as sentences for a status or a log. */
  public String text() {
    return subject()
        + (collection.isEmpty() ? "" : " of " + collection)
        + " are "
        + state.label()
        + " ("
        + reason
        + "). "
        + remedy()
        + (samples.isEmpty() ? "" : " DocIDs: " + String.join(", ", samples))
        + (samples.isEmpty() || samples.size() >= count ? "" : " and others");
  }

  private String subject() {
    return switch (Reason.ofLabel(reason).orElse(Reason.REJECTED)) {
      case LOST_ON_DISK -> "The last writes before " + counted("a stop", "stops");
      case MQTT_SESSION_LOST ->
          "The waiting messages of " + counted("an MQTT session", "MQTT sessions");
      case MQTT_REJECTED -> "The values in " + counted("1 MQTT message", "MQTT messages");
      default -> "Changes of " + counted("1 document", "documents");
    };
  }

  private String counted(String one, String plural) {
    return count == 1 ? one : count + " " + plural;
  }
}
