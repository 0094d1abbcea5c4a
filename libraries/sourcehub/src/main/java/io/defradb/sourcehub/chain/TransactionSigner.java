package io.defradb.sourcehub.chain;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.defradb.crypto.PrivateKey;
import io.defradb.sourcehub.wire.Cosmos;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the transactions of one account, and signs them in the direct mode of the Cosmos SDK. */
public final class TransactionSigner {
  /** The gas that the Go node allows for a message. */
  private static final long GAS_PER_MESSAGE = 400_000;

  private static final Pattern COIN =
      Pattern.compile("(\\d{1,15})([a-zA-Z][a-zA-Z0-9/:._-]{2,127})");

  private final PrivateKey key;
  private final String address;
  private final long feeAmount;
  private final String feeDenom;

  /**
   * Creates the signer for a secp256k1 key.
   *
   * @param fee paid for each message, such as {@code 200uopen}
   */
  public TransactionSigner(PrivateKey key, Profile profile, String fee) {
    Matcher coin = COIN.matcher(fee);
    if (!coin.matches()) {
      throw ChainErrors.invalidSetting("the fee must be an amount such as 200uopen", fee);
    }
    this.key = key;
    this.address = profile.address(key.publicKey());
    this.feeAmount = Long.parseLong(coin.group(1));
    this.feeDenom = coin.group(2);
  }

  static Cosmos.Typed typed(String name, MessageLite message) {
    return Cosmos.Typed.newBuilder()
        .setTypeUrl("/" + name)
        .setValue(message.toByteString())
        .build();
  }

  String address() {
    return address;
  }

  /** Returns the bytes of a transaction with the account's number and sequence number. */
  ByteString sign(List<Cosmos.Typed> messages, String chainId, Cosmos.BaseAccount account) {
    ByteString body = Cosmos.TxBody.newBuilder().addAllMessages(messages).build().toByteString();
    ByteString authInfo =
        Cosmos.AuthInfo.newBuilder()
            .addSigners(signer(account.getSequence()))
            .setFee(fee(messages.size()))
            .build()
            .toByteString();
    var signed =
        Cosmos.SignDoc.newBuilder()
            .setBody(body)
            .setAuthInfo(authInfo)
            .setChainId(chainId)
            .setAccountNumber(account.getAccountNumber())
            .build();
    return Cosmos.TxRaw.newBuilder()
        .setBody(body)
        .setAuthInfo(authInfo)
        .addSignatures(ByteString.copyFrom(key.signCompact(signed.toByteArray())))
        .build()
        .toByteString();
  }

  private Cosmos.AuthInfo.Signer.Builder signer(long sequence) {
    var publicKey =
        Cosmos.PubKey.newBuilder()
            .setKey(ByteString.copyFrom(key.publicKey().raw().toArray()))
            .build();
    var direct = Cosmos.AuthInfo.Single.newBuilder().setMode(Cosmos.AuthInfo.SignMode.DIRECT);
    return Cosmos.AuthInfo.Signer.newBuilder()
        .setPublicKey(typed("cosmos.crypto.secp256k1.PubKey", publicKey))
        .setModeInfo(Cosmos.AuthInfo.ModeInfo.newBuilder().setSingle(direct))
        .setSequence(sequence);
  }

  private Cosmos.AuthInfo.Fee.Builder fee(int messages) {
    var fee = Cosmos.AuthInfo.Fee.newBuilder().setGasLimit(GAS_PER_MESSAGE * messages);
    return feeAmount == 0 // a coin must be positive
        ? fee
        : fee.addAmount(
            Cosmos.AuthInfo.Coin.newBuilder()
                .setDenom(feeDenom)
                .setAmount(Long.toString(feeAmount * messages)));
  }
}
