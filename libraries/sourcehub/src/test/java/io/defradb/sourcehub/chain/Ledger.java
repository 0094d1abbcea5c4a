package io.defradb.sourcehub.chain;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.defradb.acp.policy.PolicyFault;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Multibase;
import io.defradb.multiformats.Sha256;
import io.defradb.sourcehub.wire.Acp;
import io.defradb.sourcehub.wire.Cosmos;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.bouncycastle.crypto.ec.CustomNamedCurves;

/**
 * The accounts, the mempool and the blocks of the test chain. It checks transactions like the ante
 * handler of the Cosmos SDK, with its error codes. Thread-safe.
 */
final class Ledger {
  private static final String DENOM = "uopen";
  private static final long GAS_PER_MESSAGE = 100_000;
  private static final long GAS_PER_COIN = 2_000;
  private static final BigInteger HALF_ORDER =
      CustomNamedCurves.getByName("secp256k1").getN().shiftRight(1);

  /** A transaction in a block. */
  record Executed(long height, int code, String codespace, String log, byte[] data) {}

  private static final class Account {
    long number;
    long balance;
    long committedSequence;
    long nextSequence;
  }

  private record Waiting(String hash, Account account, Cosmos.TxBody body, long gas) {}

  private final Profile profile;
  private final Map<String, Account> accounts = new HashMap<>();
  private final List<Waiting> mempool = new ArrayList<>();
  private final Map<String, Executed> executed = new HashMap<>();
  private final NavigableMap<Long, AcpState> states = new TreeMap<>(Map.of(1L, new AcpState()));
  private final List<String> tokens = new ArrayList<>();
  private long height = 1;

  Ledger(Profile profile) {
    this.profile = profile;
  }

  synchronized void fund(String address, long amount) {
    Account account = accounts.computeIfAbsent(address, any -> new Account());
    account.number = account.number == 0 ? 6 + accounts.size() : account.number;
    account.balance += amount;
  }

  synchronized long balance(String address) {
    return accounts.get(address).balance;
  }

  synchronized Optional<Cosmos.BaseAccount> account(String address) {
    return Optional.ofNullable(accounts.get(address))
        .map(it ->
            Cosmos.BaseAccount.newBuilder()
                .setAddress(address)
                .setAccountNumber(it.number)
                .setSequence(it.committedSequence)
                .build());
  }

  synchronized List<String> tokens() {
    return List.copyOf(tokens);
  }

  synchronized long height() {
    return height;
  }

  synchronized int mempoolSize() {
    return mempool.size();
  }

  synchronized AcpState state(long atHeight) {
    return states.floorEntry(atHeight).getValue();
  }

  synchronized Optional<Executed> find(String hash) {
    return Optional.ofNullable(executed.get(hash));
  }

  /** Checks a transaction, takes its fee and adds it to the mempool. */
  synchronized Cosmos.BroadcastResponse.Result broadcast(ByteString bytes)
      throws InvalidProtocolBufferException {
    String hash = HexFormat.of().withUpperCase().formatHex(Sha256.hash(bytes.toByteArray()));
    Cosmos.TxRaw tx = Cosmos.TxRaw.parseFrom(bytes);
    Cosmos.TxBody body = Cosmos.TxBody.parseFrom(tx.getBody());
    Cosmos.AuthInfo info = Cosmos.AuthInfo.parseFrom(tx.getAuthInfo());
    Cosmos.AuthInfo.Signer signer = info.getSigners(0);
    if (!signer.getPublicKey().getTypeUrl().equals("/cosmos.crypto.secp256k1.PubKey")
        || signer.getModeInfo().getSingle().getMode() != Cosmos.AuthInfo.SignMode.DIRECT) {
      return rejection(2, "tx parse error");
    }
    byte[] point = Cosmos.PubKey.parseFrom(signer.getPublicKey().getValue()).getKey().toByteArray();
    PublicKey key = PublicKey.of(KeyType.SECP256K1, point);
    for (Cosmos.Typed message : body.getMessagesList()) {
      // The creator is the first field of both messages.
      if (point.length != 33
          || !Cosmos.AccountRequest.parseFrom(message.getValue())
              .getAddress()
              .equals(profile.address(key))) {
        return rejection(8, "pubKey does not match signer address");
      }
    }
    Account account = accounts.get(profile.address(key));
    if (account == null) {
      return rejection(9, "fee payer address does not exist");
    }
    long gas = info.getFee().getGasLimit();
    long fee =
        info.getFee().getAmountList().stream()
            .filter(coin -> coin.getDenom().equals(DENOM))
            .mapToLong(coin -> Long.parseLong(coin.getAmount()))
            .sum();
    if (fee * GAS_PER_COIN < gas) {
      return rejection(
          13,
          "insufficient fees; got: " + fee + DENOM + " required: " + gas / GAS_PER_COIN + DENOM);
    }
    if (fee > account.balance) {
      return rejection(
          5, "spendable balance " + account.balance + DENOM + " is too small: insufficient funds");
    }
    if (signer.getSequence() != account.nextSequence) {
      return rejection(
          32,
          "account sequence mismatch, expected "
              + account.nextSequence
              + ", got "
              + signer.getSequence());
    }
    if (!isSigned(tx, key, account)) {
      return rejection(
          4, "signature verification failed; please verify account number and chain-id");
    }
    account.balance -= fee;
    account.nextSequence++;
    mempool.add(new Waiting(hash, account, body, gas));
    return Cosmos.BroadcastResponse.Result.newBuilder().setHash(hash).build();
  }

  private static boolean isSigned(Cosmos.TxRaw tx, PublicKey key, Account account) {
    byte[] signature = tx.getSignatures(0).toByteArray();
    var signed =
        Cosmos.SignDoc.newBuilder()
            .setBody(tx.getBody())
            .setAuthInfo(tx.getAuthInfo())
            .setChainId(TestChain.ID)
            .setAccountNumber(account.number)
            .build();
    return signature.length == 64
        && new BigInteger(1, signature, 32, 32).compareTo(HALF_ORDER) <= 0
        && key.verifiesCompact(signed.toByteArray(), signature);
  }

  private static Cosmos.BroadcastResponse.Result rejection(int code, String log) {
    return Cosmos.BroadcastResponse.Result.newBuilder()
        .setCodespace("sdk")
        .setCode(code)
        .setLog(log)
        .build();
  }

  /** Executes the mempool in a new block. */
  synchronized void makeBlock() {
    height++;
    for (Waiting tx : mempool) {
      tx.account.committedSequence++;
      executed.put(tx.hash, execute(tx));
    }
    mempool.clear();
  }

  /** Executes all messages of a transaction, or none. */
  private Executed execute(Waiting tx) {
    if (tx.gas < GAS_PER_MESSAGE * tx.body.getMessagesCount()) {
      return new Executed(height, 11, "sdk", "out of gas", new byte[0]);
    }
    AcpState next = state(height).copy();
    var data = Cosmos.TxMsgData.newBuilder();
    try {
      for (Cosmos.Typed message : tx.body.getMessagesList()) {
        data.addResponses(
            Cosmos.Typed.newBuilder()
                .setTypeUrl(message.getTypeUrl() + "Response")
                .setValue(execute(next, message).toByteString()));
      }
    } catch (DefraException | IOException failure) {
      return new Executed(
          height,
          1,
          "undefined",
          "failed to execute message: " + failure.getMessage(),
          new byte[0]);
    }
    states.put(height, next);
    return new Executed(height, 0, "", "", data.build().toByteArray());
  }

  private MessageLite execute(AcpState state, Cosmos.Typed message) throws IOException {
    String prefix = profile == Profile.VERA ? "/vera.acp." : "/sourcehub.acp.";
    if (message.getTypeUrl().equals(prefix + "MsgCreatePolicy")) {
      return state.createPolicy(Acp.MsgCreatePolicy.parseFrom(message.getValue()));
    }
    if (!message.getTypeUrl().equals(prefix + "MsgBearerPolicyCmd")) {
      throw new IOException("unable to resolve type URL " + message.getTypeUrl());
    }
    var bearer = Acp.MsgBearerPolicyCmd.parseFrom(message.getValue());
    tokens.add(bearer.getBearerToken());
    JsonNode claims = verify(bearer.getBearerToken());
    String did = claims.get("iss").asText();
    if (!claims.path("authorized_account").asText().equals(bearer.getCreator())) {
      throw PolicyFault.UNAUTHORIZED.of("authorized_account doesn't match");
    }
    return state.execute(bearer.getPolicyId(), did, bearer.getCommand());
  }

  /** Returns the claims of a token that the key in its issuer's DID has signed. */
  private static JsonNode verify(String token) throws IOException {
    String[] parts = token.split("\\.");
    JsonNode claims = JsonTrees.parse(Base64.getUrlDecoder().decode(parts[1]));
    if (!claims.has("iss")
        || !claims.has("iat")
        || claims.path("exp").asLong() < Instant.now().getEpochSecond()) {
      throw PolicyFault.BAD_INPUT.of("invalid bearer token");
    }
    byte[] coded = Multibase.decode(claims.get("iss").asText().substring("did:key:".length()));
    KeyType type = coded[0] == (byte) 0xed ? KeyType.ED25519 : KeyType.SECP256K1;
    byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
    if (!PublicKey.of(type, Arrays.copyOfRange(coded, 2, coded.length))
        .verifiesCompact(signed, Base64.getUrlDecoder().decode(parts[2]))) {
      throw PolicyFault.BAD_INPUT.of("could not verify actor signature");
    }
    return claims;
  }
}
