package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A commit may have any number of field blocks and is stored in one entry of the log. */
@Tag("slow")
class LargeCommitTest {
  private static final int FIELDS = 33;
  private static final Bytes TWO_MEBIBYTES = Bytes.wrap(new byte[2 << 20]);

  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(1)), null);
  private final Map<Cid, Bytes> blocks = new HashMap<>();

  private Cid block(Delta delta, List<Cid> heads, List<DagLink> links) {
    byte[] block = BlockCodec.encode(new Block(delta, heads, links, null, null));
    Cid cid = BlockCodec.cid(block);
    blocks.put(cid, Bytes.wrap(block));
    return cid;
  }

  private Cid tooLarge(DocId docId, Cid head, String version) {
    List<DagLink> links = new ArrayList<>();
    for (int i = 0; i < FIELDS; i++) {
      String field = "x" + i;
      var delta = new Delta.Lww(docId, field, 1, version, TWO_MEBIBYTES);
      links.add(new DagLink(field, block(delta, List.of(), List.of())));
    }
    links.sort(Comparator.comparing(DagLink::cid));
    var delta = new Delta.Composite(docId, 2, version, Delta.Composite.ACTIVE);
    return block(delta, List.of(head), links);
  }

  @Test
  void givenAPeersCommitThatIsTooLargeForTheLog_whenMerged_thenItIsRefusedAndTheLogContinues() {
    DocId docId = replica.create("User", "{\"name\":\"old\"}", EncryptionChoice.NONE);
    Cid head = replica.tips().keySet().iterator().next();
    String collectionId = replica.collectionId("User");
    var merges = PolicyMerges.queue(replica.database(), Runnable::run, InstantSource.system(), 9);
    Cid commit = tooLarge(docId, head, collectionId);

    var merge = merges.submit(new MergeRequest(collectionId, docId, commit, "peer", blocks));

    assertThatThrownBy(merge::join)
        .cause()
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
    int before = replica.log(0).size();
    replica.update("User", docId, "{\"name\":\"new\"}");
    assertThat(replica.log(0)).hasSize(before + 1);
  }
}
