package io.defradb.sourcehub.chain;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.defradb.error.DefraException;
import io.defradb.json.JsonTrees;
import io.defradb.sourcehub.wire.Acp;
import io.defradb.sourcehub.wire.Cosmos;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes policies, owners and relationships by transactions of the node's account, and waits until
 * they are in a block. The methods throw FORBIDDEN or INVALID_ARGUMENT if the chain rejects a
 * command, and BUSY if it fails. Their {@code waiting} runs repeatedly, and may end the wait.
 */
public record AcpCommands(TransactionSender sender, Profile profile) {
  /** Limits the gas of a transaction, which must fit into a block. */
  private static final int MESSAGES_MAX = 20;

  /** Limits the transactions of one caller in the chain's mempool. */
  private static final int UNCONFIRMED_MAX = 25;

  /** An object that the signer of {@code token} registers. */
  public record Registration(String policyId, Acp.Entity object, String token) {}

  /** Adds a policy in YAML or JSON, and returns its ID. */
  public String createPolicy(String text, Runnable waiting) {
    var message =
        Acp.MsgCreatePolicy.newBuilder()
            .setCreator(sender.address())
            .setPolicy(text)
            .setFormat(
                isJson(text) ? Acp.MsgCreatePolicy.Format.JSON : Acp.MsgCreatePolicy.Format.YAML)
            .build();
    String id =
        execute(typed("MsgCreatePolicy", message), Acp.PolicyResponse.parser(), waiting)
            .getRecord()
            .getPolicy()
            .getId();
    if (id.isEmpty()) {
      throw ChainErrors.implausible("the new policy has no ID");
    }
    return id;
  }

  /** Registers objects in several transactions. After a failure, some may be registered. */
  public void register(List<Registration> registrations, Runnable waiting) {
    Deque<TransactionSender.Sent> unconfirmed = new ArrayDeque<>();
    for (int from = 0; from < registrations.size(); from += MESSAGES_MAX) {
      if (unconfirmed.size() == UNCONFIRMED_MAX) {
        sender.confirm(unconfirmed.remove(), waiting);
      }
      List<Cosmos.Typed> messages =
          registrations.stream().skip(from).limit(MESSAGES_MAX).map(this::message).toList();
      unconfirmed.add(sender.send(messages, waiting));
    }
    unconfirmed.forEach(sent -> sender.confirm(sent, waiting));
  }

  /** Grants or revokes a relationship for the signer of a token, and returns whether it existed. */
  public boolean relate(
      boolean isGranted,
      String policyId,
      Acp.Relationship relationship,
      String token,
      Runnable waiting) {
    var change = Acp.Command.OnRelationship.newBuilder().setRelationship(relationship);
    var command = Acp.Command.newBuilder();
    Cosmos.Typed message =
        bearer(
            policyId,
            token,
            isGranted ? command.setSetRelationship(change) : command.setDeleteRelationship(change));
    Acp.CommandResponse.Result result =
        execute(message, Acp.CommandResponse.parser(), waiting).getResult();
    if (isGranted ? !result.hasSetRelationship() : !result.hasDeleteRelationship()) {
      throw ChainErrors.implausible("it has confirmed another command");
    }
    return (isGranted ? result.getSetRelationship() : result.getDeleteRelationship()).getExisted();
  }

  /**
   * Returns the token that the chain gets for a caller.
   *
   * @param token the verified token of the request; {@code null} = none
   * @throws DefraException FORBIDDEN if it does not let the node's account act for the caller
   */
  public String chainToken(@Nullable String token, String did) {
    return ChainTokens.choose(token, did, sender.address());
  }

  private static boolean isJson(String text) {
    try {
      return JsonTrees.parse(text.getBytes(StandardCharsets.UTF_8)).isObject();
    } catch (IOException other) {
      return false;
    }
  }

  private <T> T execute(Cosmos.Typed message, Parser<T> parser, Runnable waiting) {
    try {
      return parser.parseFrom(
          sender.confirm(sender.send(List.of(message), waiting), waiting).getFirst().getValue());
    } catch (InvalidProtocolBufferException malformed) {
      throw ChainErrors.implausible("the result of a transaction cannot be read");
    }
  }

  private Cosmos.Typed message(Registration registration) {
    return bearer(
        registration.policyId,
        registration.token,
        Acp.Command.newBuilder()
            .setRegisterObject(Acp.Command.OnObject.newBuilder().setObject(registration.object)));
  }

  private Cosmos.Typed bearer(String policyId, String token, Acp.Command.Builder command) {
    return typed(
        "MsgBearerPolicyCmd",
        Acp.MsgBearerPolicyCmd.newBuilder()
            .setCreator(sender.address())
            .setBearerToken(token)
            .setPolicyId(policyId)
            .setCommand(command)
            .build());
  }

  private Cosmos.Typed typed(String name, MessageLite message) {
    return TransactionSigner.typed(profile.qualify(name), message);
  }
}
