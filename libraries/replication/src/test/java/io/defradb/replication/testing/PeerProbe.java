package io.defradb.replication.testing;

import io.defradb.dag.BlockCodec;
import io.defradb.db.log.ByteSink;
import io.defradb.document.DocId;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.check.CheckedSet;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.protocol.headexchange.ExchangeRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The single requests by which a peer can ask about a note, each with the protocol that carries it.
 */
public enum PeerProbe {
  PULL("/defradb-jvm/pull/1.0.0") {
    @Override
    Result send(Exchange exchange) {
      return exchange.message(
          this, new PullRequest.Heads(exchange.collectionId(), List.of(exchange.docId)).encode());
    }
  },
  /** Lists all notes, and asks about the note without naming a commit. */
  CHECK("/defradb-jvm/head-exchange/1.1.0") {
    @Override
    Result send(Exchange exchange) {
      String id = exchange.collectionId();
      var all = new ExchangeRequest.RangeFingerprint(DocIdRange.ALL, Bytes.EMPTY);
      Result listed =
          exchange.message(
              this,
              new ExchangeRequest.Compare(id, List.of(all), new CheckedSet("{}", "{}", null))
                  .encode());
      boolean isDescribed =
          !inquire(exchange, exchange.docId)
              .equals(inquire(exchange, new DocId("bae-01234567-89ab-5def-8123-456789abcdef")));
      return isDescribed ? Result.REVEALED : listed;
    }

    private Optional<Bytes> inquire(Exchange exchange, DocId docId) {
      var inquiry = new Inquiry("{}", null, List.of(new ChainHeads(docId, List.of())));
      return PeerCalls.message(
          exchange.network(),
          exchange.peer(),
          exchange.home(),
          carriers().get(0),
          new ExchangeRequest.Inquire(exchange.collectionId(), inquiry).encode());
    }
  },

  KEEPER(KeeperCalls.PROTOCOL) {
    @Override
    Result send(Exchange exchange) {
      var calls = new KeeperCalls(exchange.network, exchange.peer, exchange.home);
      Cid head = SiteNotes.head(exchange.home, exchange.docId);
      if (calls.confirms(exchange.docId, List.of(head), false)
          || calls.showsAge(head)
          || calls.showsSummary(exchange.docId, head)
          || calls.lists(exchange.docId)
          || calls.showsHeight(exchange.docId, head)) {
        return Result.REVEALED;
      }
      return exchange.message(this, bytes(new ByteSink().octet(3).text("").cids(List.of())));
    }
  },
  RIGHTS("/defradb-jvm/rights/1.0.0") {
    /** A response repeats the DocID, so it is compared with that for an absent document. */
    @Override
    Result send(Exchange exchange) {
      Optional<String> absent = lookUp(exchange, Bytes.hex("0123456789ab5def8123456789abcdef"));
      return lookUp(exchange, exchange.uuid())
          .map(response -> absent.orElseThrow().equals(response) ? Result.SILENT : Result.REVEALED)
          .orElse(Result.REJECTED);
    }

    private Optional<String> lookUp(Exchange exchange, Bytes uuid) {
      ByteSink lookup = new ByteSink().octet(2).text(exchange.collectionId()).varint(1);
      return PeerCalls.message(
              exchange.network(),
              exchange.peer(),
              exchange.home(),
              carriers().get(0),
              bytes(lookup.prefixed(uuid)))
          .map(response -> response.toHex().replace(uuid.toHex(), "UUID"));
    }
  },
  /** Reads the orders. An order names its documents. */
  ERASURE("/defradb-jvm/erasure/1.0.0") {
    @Override
    Result send(Exchange exchange) {
      return exchange.message(
          this, bytes(new ByteSink().bool(false).prefixed(Bytes.EMPTY).varint(0)));
    }
  },
  PROBLEMS("call GetUnshown") {
    @Override
    Result send(Exchange exchange) {
      return exchange.call(
          this, new CborWriter(128).arrayHeader(2).text(exchange.collectionId()).bool(false));
    }
  },
  SENT_COMMITS("call GetSentCommits") {
    @Override
    Result send(Exchange exchange) {
      return exchange.call(this, new CborWriter(8).arrayHeader(1).bytes(Bytes.EMPTY));
    }
  },
  /** Requests the keys of the note's secret fields. A key names its document. */
  FIELD_KEYS("call GetFieldKeys") {
    @Override
    Result send(Exchange exchange) {
      List<Cid> keys =
          exchange
              .home
              .replica()
              .below(SiteNotes.head(exchange.home, exchange.docId))
              .values()
              .stream()
              .map(Bytes::toArray)
              .filter(BlockCodec::isCommit)
              .map(block -> BlockCodec.decode(block).encryption())
              .filter(Objects::nonNull)
              .toList();
      CborWriter request =
          new CborWriter(128).arrayHeader(2).text(exchange.collectionId()).arrayHeader(keys.size());
      keys.forEach(key -> request.bytes(key.toBytes()));
      return exchange.call(this, request);
    }
  },
  FIELD_KEY_NOTICE("call OfferFieldKeys") {
    @Override
    Result send(Exchange exchange) {
      CborWriter notice = new CborWriter(128).arrayHeader(2).text(exchange.collectionId());
      return exchange.call(this, notice.arrayHeader(1).bytes(Bytes.utf8(exchange.docId.text())));
    }
  },
  IDENTITY("call GetIdentity") {
    @Override
    Result send(Exchange exchange) {
      return exchange.call(
          this, new CborWriter(64).mapHeader(1).text("PeerID").text(exchange.peer.id().toString()));
    }
  },
  SCHEMA("/defradb-jvm/schema/1.0.0") {
    @Override
    Result send(Exchange exchange) {
      return exchange.message(this, Bytes.utf8("{\"Collections\":[\"Note\"]}"));
    }
  },
  INSTANCE("/defradb-jvm/instance/1.0.0") {
    @Override
    Result send(Exchange exchange) {
      return exchange.message(this, Bytes.EMPTY);
    }
  },
  /** A watch sends no bytes: it ends with a reset. */
  WATCH("/defradb-jvm/watch-log/1.0.0", "/defradb-jvm/watch-schema/1.0.0") {
    @Override
    Result send(Exchange exchange) {
      return exchange.message(this, Bytes.EMPTY);
    }
  };

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> carriers;

  /** The outcome of a request. */
  public enum Result {
    /** No response has arrived. */
    REJECTED,
    /** The response says nothing about the note. */
    SILENT,
    REVEALED
  }

  private record Exchange(
      MemoryNetwork network, SimulatedNode peer, SimulatedNode home, DocId docId) {
    String collectionId() {
      return home.replica().collectionId("Note");
    }

    Bytes uuid() {
      return Bytes.hex(docId.text().substring(4).replace("-", ""));
    }

    Result message(PeerProbe probe, Bytes request) {
      return judge(PeerCalls.message(network, peer, home, probe.carriers.get(0), request));
    }

    Result call(PeerProbe probe, CborWriter request) {
      String method = probe.carriers.get(0).substring("call ".length());
      return judge(PeerCalls.call(network, peer, home, method, Bytes.wrap(request.toBytes())));
    }

    private Result judge(Optional<Bytes> response) {
      return response
          .map(Bytes::toHex)
          .map(hex ->
              hex.contains(uuid().toHex()) || hex.contains(Bytes.utf8(docId.text()).toHex())
                  ? Result.REVEALED
                  : Result.SILENT)
          .orElse(Result.REJECTED);
    }
  }

  PeerProbe(String... carriers) {
    this.carriers = List.of(carriers);
  }

  /** Returns the protocol IDs or calls. */
  public List<String> carriers() {
    return carriers;
  }

  /** Asks the home node about a note. */
  public Result ask(MemoryNetwork network, SimulatedNode peer, SimulatedNode home, DocId docId) {
    return send(new Exchange(network, peer, home, docId));
  }

  abstract Result send(Exchange exchange);

  private static Bytes bytes(ByteSink content) {
    return Bytes.wrap(content.toBytes());
  }
}
