package io.defradb.sourcehub.chain;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Sha256;
import io.defradb.retry.Backoff;
import io.defradb.sourcehub.wire.Cosmos;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Broadcasts the transactions of the node's account in the order of their sequence numbers, and
 * waits for their results. Transactions of several callers share a block. Thread-safe.
 */
public final class TransactionSender {
  private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(30);
  private static final Backoff POLLS =
      Backoff.doubling(Duration.ofMillis(10), Duration.ofMillis(250));
  private static final int ATTEMPTS_MAX = 5;
  private static final String SDK = "sdk";
  private static final int IN_MEMPOOL = 19;
  private static final int WRONG_SEQUENCE = 32;
  private static final Pattern EXPECTED = Pattern.compile("expected (\\d{1,18})");

  private final ChainConnection connection;
  private final CometClient comet;
  private final TransactionSigner signer;
  private final Lock sending = new ReentrantLock(true);
  private final AtomicLong confirmedHeight = new AtomicLong();

  /** The account with its next sequence number; {@code null} = unknown. */
  private Cosmos.@Nullable BaseAccount account;

  /** A transaction in the chain's mempool. */
  record Sent(byte[] hash, int messages) {}

  public TransactionSender(
      ChainConnection connection, CometClient comet, TransactionSigner signer) {
    this.connection = connection;
    this.comet = comet;
    this.signer = signer;
  }

  public String address() {
    return signer.address();
  }

  /** Returns the height of the newest block with a confirmed transaction of this sender. */
  public long confirmedHeight() {
    return confirmedHeight.get();
  }

  Sent send(List<Cosmos.Typed> messages, Runnable waiting) {
    connection.acquire(sending, waiting);
    try {
      Cosmos.BaseAccount current = account == null ? readAccount() : account;
      account = null; // a failed broadcast may have used the sequence number
      for (int attempt = 1; ; attempt++) {
        ByteString tx = signer.sign(messages, connection.chainId(), current);
        Cosmos.BroadcastResponse.Result result = broadcast(tx);
        int sdkCode = result.getCodespace().equals(SDK) ? result.getCode() : 0;
        if (result.getCode() == 0 || sdkCode == IN_MEMPOOL) {
          account = current.toBuilder().setSequence(current.getSequence() + 1).build();
          return new Sent(Sha256.hash(tx.toByteArray()), messages.size());
        }
        // Only the error counts the account's transactions that are still in the mempool.
        Matcher expected = EXPECTED.matcher(result.getLog());
        if (sdkCode != WRONG_SEQUENCE || attempt == ATTEMPTS_MAX || !expected.find()) {
          throw ChainErrors.unaccepted(address(), result.getLog());
        }
        current = current.toBuilder().setSequence(Long.parseLong(expected.group(1))).build();
      }
    } finally {
      sending.unlock();
    }
  }

  /** Waits until a transaction is in a block, and returns the response to each of its messages. */
  List<Cosmos.Typed> confirm(Sent sent, Runnable waiting) {
    CometClient.Result result = await(sent, waiting);
    connection.noteHeight(result.height());
    confirmedHeight.accumulateAndGet(result.height(), Math::max);
    if (result.code() != 0) {
      throw result.codespace().equals(SDK)
          ? ChainErrors.unaccepted(address(), result.log())
          : ChainErrors.rejected(result.log());
    }
    try {
      List<Cosmos.Typed> responses = Cosmos.TxMsgData.parseFrom(result.data()).getResponsesList();
      if (responses.size() != sent.messages) {
        throw ChainErrors.implausible("a transaction lacks the results of its messages");
      }
      return responses;
    } catch (InvalidProtocolBufferException malformed) {
      throw ChainErrors.implausible("the result of a transaction cannot be read");
    }
  }

  private CometClient.Result await(Sent sent, Runnable waiting) {
    long began = System.nanoTime();
    for (int poll = 0; System.nanoTime() - began < CONFIRMATION_MAX.toNanos(); poll++) {
      waiting.run();
      try {
        Thread.sleep(POLLS.step(poll));
      } catch (InterruptedException stop) {
        throw ChainErrors.interrupted();
      }
      Optional<CometClient.Result> result = comet.find(sent.hash);
      if (result.isPresent()) {
        return result.get();
      }
    }
    throw ChainErrors.unavailable(
        "the transaction "
            + HexFormat.of().withUpperCase().formatHex(sent.hash)
            + " is in no block after "
            + CONFIRMATION_MAX.toSeconds()
            + " s, and may still be executed");
  }

  private Cosmos.BaseAccount readAccount() {
    var request = Cosmos.AccountRequest.newBuilder().setAddress(address()).build();
    try {
      return Cosmos.BaseAccount.parseFrom(
          connection
              .call("cosmos.auth.v1beta1.Query/Account", request, Cosmos.AccountResponse.parser())
              .getAccount()
              .getValue());
    } catch (InvalidProtocolBufferException malformed) {
      throw ChainErrors.implausible("the node's account cannot be read");
    } catch (DefraException failure) {
      throw failure.getMessage().contains("NOT_FOUND")
          ? ChainErrors.unaccepted(address(), "the account does not exist: send tokens to it")
          : failure;
    }
  }

  private Cosmos.BroadcastResponse.Result broadcast(ByteString tx) {
    var request =
        Cosmos.BroadcastRequest.newBuilder()
            .setTx(tx)
            .setMode(Cosmos.BroadcastRequest.Mode.SYNC)
            .build();
    return connection
        .call("cosmos.tx.v1beta1.Service/BroadcastTx", request, Cosmos.BroadcastResponse.parser())
        .getResult();
  }
}
