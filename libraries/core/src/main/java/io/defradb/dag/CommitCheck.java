package io.defradb.dag;

import io.defradb.crdt.Delta;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a document commit reported by an untrusted party ({@link CommitClaim}) matches the
 * hashes and signatures of the raw blocks that come with it. Blocks must match their CIDs, the
 * composite block must link exactly the given field blocks, and document, heads, height and signer
 * must be those in the blocks. An omitted earlier commit is not detected; compare the heads for
 * that. The unsigned commits that begin a keyed document count as signed by their successor. Safe
 * for use by many threads.
 */
public final class CommitCheck {
  private final SignatureCheck signatures = new SignatureCheck();
  private final boolean isSignatureRequired;
  private final Set<String> trusted;

  /**
   * Creates a verifier.
   *
   * @param trusted DIDs of accepted signers; empty to accept all
   */
  public CommitCheck(boolean isSignatureRequired, Set<String> trusted) {
    this.isSignatureRequired = isSignatureRequired;
    this.trusted = Set.copyOf(trusted);
  }

  /**
   * The result of a verification.
   *
   * @param fault what is wrong, as a clause; null if the commit is valid
   * @param signer DID of the composite block's signer; null if unsigned or invalid
   */
  public record Verdict(@Nullable String fault, @Nullable String signer) {
    static Verdict fault(String clause) {
      return new Verdict(clause, null);
    }
  }

  /** Verifies a commit. Invalid claims never throw. */
  public Verdict verify(CommitClaim commit) {
    try {
      return verdict(commit);
    } catch (DefraException e) {
      return Verdict.fault("it is not a valid commit: " + e.getMessage());
    }
  }

  private Verdict verdict(CommitClaim commit) {
    if (!isOf(commit.cid(), commit.block())) {
      return Verdict.fault("its bytes are not those of " + commit.cid());
    }
    Block block = BlockCodec.decode(commit.block().unsafeArray());
    if (!(block.delta() instanceof Delta.Composite composite)) {
      return Verdict.fault("its block is not a document commit");
    }
    if (!composite.docId().text().equals(commit.docId())) {
      return Verdict.fault("its block is of document " + composite.docId().text());
    }
    if (!block.heads().stream().map(Cid::toString).toList().equals(commit.heads())) {
      return Verdict.fault("its block has other heads");
    }
    if (composite.priority() != commit.height()) {
      return Verdict.fault("its block has height " + composite.priority());
    }
    boolean isCovered = block.signature() == null && beginsDocument(commit);
    Verdict signed = isCovered ? covering(commit) : signed(block, commit.signature());
    if (signed.fault() == null && signed.signer() == null && isSignatureRequired) {
      return Verdict.fault("it is not signed");
    }
    if (signed.fault() == null
        && commit.signer() != null
        && !commit.signer().equals(signed.signer())) {
      String by = signed.signer() == null ? "nobody" : signed.signer();
      return Verdict.fault("it was signed by " + by + ", not by " + commit.signer());
    }
    String fault = signed.fault() == null ? linkFault(block, commit.fields()) : signed.fault();
    return new Verdict(fault, fault == null ? signed.signer() : null);
  }

  /** Returns whether a commit may be the key of a document, or the initial values of counters. */
  private static boolean beginsDocument(CommitClaim commit) {
    return commit.heads().isEmpty()
        || (commit.height() == 2
            && !commit.fields().isEmpty()
            && commit.fields().stream()
                .map(field -> BlockCodec.decode(field.block().unsafeArray()).delta())
                .allMatch(Delta.Counter.class::isInstance));
  }

  /** Returns the signer of the first signed successor; null if there is none. */
  private Verdict covering(CommitClaim commit) {
    Cid covered = Cid.fromText(commit.cid());
    for (CommitClaim.Successor successor : commit.successors()) {
      Block block = BlockCodec.decode(successor.block().unsafeArray());
      if (!(block.delta() instanceof Delta.Composite composite)
          || !composite.docId().text().equals(commit.docId())
          || !block.heads().contains(covered)) {
        return Verdict.fault("its successor does not follow " + covered);
      }
      if (block.signature() != null) {
        return signed(block, successor.signature());
      }
      covered = Cid.of(Cid.DAG_CBOR, successor.block().unsafeArray());
    }
    return new Verdict(null, null);
  }

  private @Nullable String linkFault(Block composite, List<CommitClaim.Field> fields) {
    List<DagLink> missing = new ArrayList<>(composite.links());
    for (CommitClaim.Field field : fields) {
      if (!isOf(field.cid(), field.block())) {
        return "the bytes of field " + field.name() + " are not those of " + field.cid();
      }
      if (!missing.remove(new DagLink(field.name(), Cid.fromText(field.cid())))) {
        return "it does not link " + field.cid() + " as field " + field.name();
      }
      Verdict signed = signed(BlockCodec.decode(field.block().unsafeArray()), field.signature());
      if (signed.fault() != null) {
        return "field " + field.name() + ": " + signed.fault();
      }
    }
    return missing.isEmpty() ? null : "it links " + missing.get(0).cid() + ", which is missing";
  }

  /** Returns the signer of a block; null if the block is unsigned. */
  private Verdict signed(Block block, @Nullable Bytes signature) {
    Cid named = block.signature();
    if (named == null) {
      return new Verdict(null, null);
    }
    if (signature == null || !isOf(named.toString(), signature)) {
      return Verdict.fault("its signature block is missing or does not match");
    }
    String signer = signatures.signer(block, signature);
    return trusted.isEmpty() || trusted.contains(signer)
        ? new Verdict(null, signer)
        : Verdict.fault(signer + " is not trusted");
  }

  private static boolean isOf(String cid, Bytes bytes) {
    return Cid.of(Cid.DAG_CBOR, bytes.unsafeArray()).toString().equals(cid);
  }
}
