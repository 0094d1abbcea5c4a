package io.defradb.connect.source.transform;

import io.defradb.api.PublicApi;
import io.defradb.connect.settings.AllowedValues;
import io.defradb.connect.settings.Version;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.dag.CommitCheck;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.connect.components.Versioned;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka Connect transform (SMT) that verifies the DefraDB commit in a record of {@code
 * output.format=commit} by recomputing its CIDs, links and signatures. It works in the source, and
 * in any sink after any converter, also with JSON without schemas. Valid records get the header
 * {@code defradb.verified}. Tombstones stay unchanged; in the source, so do other records of the
 * connector, such as heartbeats.
 */
@PublicApi
public final class VerifyCommit<R extends ConnectRecord<R>>
    implements Transformation<R>, Versioned {
  private static final Logger LOG = LoggerFactory.getLogger(VerifyCommit.class);
  static final String VERIFIED = "defradb.verified";
  static final String FAULT = "defradb.verification.fault";

  /** The prefix of schema names that belong to the connector instead of a collection. */
  private static final String CONNECTOR = "io.defradb.connector.";

  private static final String MODE = "failure.handling.mode";
  private static final String SIGNATURE = "signature.required";
  private static final String TRUSTED = "trusted.signers";
  private static final ConfigDef DEF =
      new ConfigDef()
          .define(
              MODE,
              Type.STRING,
              "fail",
              AllowedValues.of("fail", "skip", "mark"),
              Importance.HIGH,
              "fail: the record fails, subject to errors.tolerance; skip: it is omitted and logged;"
                  + " mark: it passes, with headers that report the error.")
          .define(
              SIGNATURE,
              Type.BOOLEAN,
              true,
              Importance.HIGH,
              "Whether a commit must be signed. Without a signature a CID only proves that bytes"
                  + " are intact, not who wrote them.")
          .define(
              TRUSTED, Type.LIST, "", Importance.MEDIUM, "DIDs of allowed signers; empty: any.");

  private CommitCheck check = new CommitCheck(true, Set.of());
  private String mode = "fail";
  private long skipped;

  @Override
  public String version() {
    return Version.TEXT;
  }

  @Override
  public ConfigDef config() {
    return DEF;
  }

  @Override
  public void configure(Map<String, ?> given) {
    var config = new AbstractConfig(DEF, given, false);
    mode = config.getString(MODE).toLowerCase(Locale.ROOT);
    check = new CommitCheck(config.getBoolean(SIGNATURE), Set.copyOf(config.getList(TRUSTED)));
  }

  @Override
  public @Nullable R apply(R record) {
    if (record.value() == null || isBesideCommits(record)) {
      return record;
    }
    if (isErasure(record)) {
      return marked(record, false);
    }
    String fault = fault(record.value());
    if (fault == null) {
      return marked(record, true);
    }
    String message = "The commit of record key " + record.key() + " is rejected: " + fault;
    switch (mode) {
      case "skip" -> {
        if (Long.bitCount(++skipped) == 1) { // increasingly rarely
          LOG.warn("{} (skipped so far: {})", message, skipped);
        }
        return null;
      }
      case "mark" -> {
        R marked = marked(record, false);
        marked.headers().addString(FAULT, fault);
        return marked;
      }
      default -> throw new DataException(message);
    }
  }

  /**
   * Returns whether a record is not a commit. In a sink all records are checked, because any
   * producer can write these schema names.
   */
  private static boolean isBesideCommits(ConnectRecord<?> record) {
    Schema schema = record.valueSchema();
    return record instanceof SourceRecord
        && schema != null
        && schema.name() != null
        && schema.name().startsWith(CONNECTOR)
        && schema.type() == Schema.Type.STRUCT
        && schema.field("block") == null; // a topic prefix may be equal
  }

  /**
   * Returns whether a record is an erasure, which has nothing to verify. The header alone exempts
   * no commit.
   */
  private static boolean isErasure(ConnectRecord<?> record) {
    if (record.headers().lastWithName(EventMapper.ERASED) == null) {
      return false;
    }
    try {
      RecordValueAccessor commit = RecordValueAccessor.of(record.value());
      byte[] block = commit.bytes("block");
      return commit.text("op").equals("d")
          && block != null
          && block.length == 0
          && commit.parts("fields").isEmpty();
    } catch (DataException malformed) {
      return false;
    }
  }

  private @Nullable String fault(Object value) {
    try {
      return check.verify(CommitClaims.of(RecordValueAccessor.of(value))).fault();
    } catch (DataException e) {
      return "it is not a commit: " + e.getMessage();
    }
  }

  private R marked(R record, boolean isVerified) {
    R marked =
        record.newRecord(
            record.topic(),
            record.kafkaPartition(),
            record.keySchema(),
            record.key(),
            record.valueSchema(),
            record.value(),
            record.timestamp(),
            record.headers().duplicate());
    marked.headers().remove(VERIFIED).remove(FAULT); // headers from the producer prove nothing
    marked.headers().add(VERIFIED, isVerified, Schema.BOOLEAN_SCHEMA);
    return marked;
  }

  @Override
  public void close() {}
}
