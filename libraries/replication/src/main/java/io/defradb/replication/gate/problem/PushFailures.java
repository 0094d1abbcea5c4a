package io.defradb.replication.gate.problem;

import io.defradb.db.MergeOutcome;
import io.defradb.db.account.Notice;
import io.defradb.db.merge.Rejections;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Refusals;
import io.defradb.storage.KeyValueStore;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the error of a push or a merge as a problem. Peers send errors as text only, so the
 * cause is found in the message.
 */
public final class PushFailures {
  private static final Pattern MERGE_TYPE =
      Pattern.compile("type does not match its field(?:\\. Field: (\\w+))?");
  private static final String SAME_TYPE =
      "The receiving node needs the type as it was first added on the sending node, followed by the"
          + " same changes. `defradb client schema pull` copies them there";

  private PushFailures() {}

  /** Returns the problem of a failed push or merge, without collection and document. */
  public static Problem ofCommit(Throwable failure) {
    String text = text(failure);
    if (LinkException.find(failure).isPresent()) {
      return ofConnection(failure);
    }
    Optional<String> refusal = Refusals.find(text);
    if (refusal.isPresent()) {
      return Problem.ofConnection(Notice.NOT_ADMITTED, refusal.get());
    }
    Matcher mergeType = MERGE_TYPE.matcher(text);
    if (mergeType.find()) {
      String field = Objects.requireNonNullElse(mergeType.group(1), "");
      return new Problem(Notice.MERGE_TYPE, "", "", field, "", CommitProblems.OTHER_MERGE_TYPE);
    }
    if ((failure instanceof DefraException known && known.code() == ErrorCode.FORBIDDEN)
        || text.contains(Rejections.MESSAGE)) {
      return Problem.ofConnection(Notice.NOT_AUTHORIZED, text);
    }
    if (text.contains(MergeOutcome.KeyWaitFull.MESSAGE)) {
      return Problem.ofConnection(
          Notice.KEY_WAIT_FULL, text + ". Start both nodes with --kms pubsub");
    }
    if (text.contains("collection not found")) {
      return Problem.ofConnection(Notice.MISSING_COLLECTION, text + ". " + SAME_TYPE);
    }
    return Problem.ofConnection(
        text.contains("ipld: could not find") ? Notice.MISSING_BLOCKS : Notice.PUSH_FAILED, text);
  }

  /** Returns whether a push has failed because the receiver's disk is full. */
  public static boolean isFullDisk(Problem problem) {
    return problem.cause() == Notice.PUSH_FAILED
        && problem.detail().contains(KeyValueStore.FULL_DISK);
  }

  /** Returns the problem of a failure that stops all pushes to a peer. */
  public static Problem ofConnection(@Nullable Throwable failure) {
    String text = text(failure);
    if (failure instanceof DefraException known && known.code().isStoreFailure()) {
      return Problem.ofConnection(
          Notice.UNREACHABLE, "this node cannot store the progress of the link: " + text);
    }
    return LinkException.find(failure)
        .map(link ->
            switch (link.reason()) {
              case OTHER_PEER ->
                  Problem.ofConnection(
                      Notice.OTHER_PEER,
                      text
                          + ". Correct the address, or replace the replicator if the node has a"
                          + " new key");
              case CLOCK -> Problem.ofConnection(Notice.WRONG_CLOCK, text);
              case RELAY_LIMIT ->
                  Problem.ofConnection(
                      Notice.RELAY_LIMIT,
                      text
                          + ". Connect the nodes directly, or use a Java node, which"
                          + " fetches large values in parts");
            })
        .orElseGet(() -> Problem.ofConnection(Notice.UNREACHABLE, text));
  }

  private static String text(@Nullable Throwable failure) {
    String text = failure == null ? null : failure.getMessage();
    return text == null ? "unknown" : ProblemCodec.truncated(text);
  }
}
