package io.defradb.replication.protocol.headexchange;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Unverified;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.check.Inquiry.State;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Encodes the responses of a check, as {@code docs/formats/head-exchange.md} describes them. Each
 * begins with a status, so that the client learns why a request has failed.
 */
final class CheckCodec {
  private static final int SUCCESS = 0;
  private static final int NO_COLLECTION = 1;
  private static final int FAILURE = 2;

  /** A report ends its list at this size, so that it fits a response. */
  private static final int FINDINGS_BYTES_MAX = CompareResponse.BYTES_MAX / 2;

  private CheckCodec() {}

  static Bytes encodeFailure(Throwable failure) {
    var out = new ByteSink();
    if (Causes.hasCode(failure, ErrorCode.COLLECTION_NOT_FOUND)) {
      out.octet(NO_COLLECTION);
    } else {
      out.octet(FAILURE)
          .text(
              Causes.of(failure) instanceof DefraException known
                  ? String.valueOf(known.getMessage())
                  : "internal error");
    }
    return Bytes.wrap(out.toBytes());
  }

  static Bytes encode(Inquiry.Response response) {
    var out = new ByteSink().octet(SUCCESS).bool(response.isSent()).bool(response.isSoleKeeper());
    out.varint(response.unmarkedSeconds()).varint(response.states().size());
    for (State state : response.states()) {
      out.bool(state.equals(State.EQUAL));
      if (!state.equals(State.EQUAL)) {
        out.octet(state.holding().ordinal()).octet(state.presence().ordinal()).cids(state.heads());
        out.bool(state.isSelected()).bool(state.isUnderway()).bool(state.isInKafka());
        out.varint(state.ageSeconds());
      }
    }
    return Bytes.wrap(out.toBytes());
  }

  static Inquiry.Response decodeStates(Bytes message) {
    return decode(
        message,
        in -> new Inquiry.Response(in.bool(), in.bool(), in.varint(), in.list(CheckCodec::state)));
  }

  private static State state(ByteSource in) {
    return in.bool()
        ? State.EQUAL
        : new State(
            in.oneOf(Copy.Holding.values()),
            in.oneOf(Copy.Presence.values()),
            in.cids(),
            in.bool(),
            in.bool(),
            in.bool(),
            in.varint());
  }

  static Bytes encode(CheckReport report) {
    var out = new ByteSink().octet(SUCCESS).text(report.collection()).varint(report.documents());
    out.varint(report.counts().size());
    new TreeMap<>(report.counts())
        .forEach((kind, count) -> out.octet(kind.ordinal()).varint(count));
    out.varint(report.repaired());
    List<Finding> findings = fitting(report.findings());
    out.varint(findings.size());
    for (Finding finding : findings) {
      out.octet(finding.kind().ordinal()).text(finding.docId()).octet(finding.lacking().ordinal());
      out.cids(finding.here().stream().map(Cid::fromText).toList());
      out.cids(finding.there().stream().map(Cid::fromText).toList());
      out.text(finding.detail());
    }
    out.varint(report.unverified().size());
    report.unverified().forEach(it -> out.octet(it.cause().ordinal()).text(it.detail()));
    return Bytes.wrap(out.toBytes());
  }

  private static List<Finding> fitting(List<Finding> findings) {
    long bytes = 0;
    int count = 0;
    for (Finding finding : findings) {
      bytes += 48 + 36L * (finding.here().size() + finding.there().size());
      bytes += Bytes.utf8(finding.detail()).length();
      if (bytes > FINDINGS_BYTES_MAX) {
        break;
      }
      count++;
    }
    return findings.subList(0, count);
  }

  static CheckReport decodeReport(Bytes message) {
    return decode(
        message,
        in ->
            new CheckReport(
                in.text(),
                in.varint(),
                counts(in),
                in.varint(),
                in.list(CheckCodec::finding),
                in.list(it -> new Unverified(it.oneOf(Unverified.Cause.values()), it.text()))));
  }

  private static Map<Kind, Long> counts(ByteSource in) {
    Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    for (int i = in.count(); i > 0; i--) {
      counts.put(in.oneOf(Kind.values()), in.varint());
    }
    return counts;
  }

  private static Finding finding(ByteSource in) {
    return new Finding(
        in.oneOf(Kind.values()),
        in.text(),
        in.oneOf(CheckReport.Side.values()),
        in.cids().stream().map(Cid::toString).toList(),
        in.cids().stream().map(Cid::toString).toList(),
        in.text());
  }

  /** Decodes a response. Throws COLLECTION_NOT_FOUND, or PEER_FAULT for any other failure. */
  private static <T> T decode(Bytes message, Function<ByteSource, T> content) {
    var in = new ByteSource(message.unsafeArray());
    int status;
    String error;
    try {
      status = in.octet();
      if (status == SUCCESS) {
        return content.apply(in);
      }
      error = status == NO_COLLECTION ? "" : in.text();
    } catch (DefraException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed response to a check", malformed);
    }
    throw status == NO_COLLECTION
        ? new DefraException(
            ErrorCode.COLLECTION_NOT_FOUND, "the peer does not have the collection")
        : new DefraException(ErrorCode.PEER_FAULT, "the peer reports: " + error);
  }
}
