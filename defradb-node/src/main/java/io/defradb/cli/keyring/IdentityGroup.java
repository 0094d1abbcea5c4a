package io.defradb.cli.keyring;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.cli.config.CommandTokens;
import io.defradb.cli.config.IdentityKeyReader;
import io.defradb.cli.config.Settings;
import io.defradb.client.NodeTokens;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.identity.Identity;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;

/**
 * The CLI commands {@code defradb identity}, which generate a user's key pair with its DID and
 * create bearer tokens for the HTTP API.
 */
public final class IdentityGroup {
  private static final Flag TYPE =
      Flag.text("type", "Type of its key: secp256k1 or ed25519").withDefault("\"secp256k1\"");

  private IdentityGroup() {}

  public static Group group() {
    return new Group(
        "identity",
        "Identities of users",
        () ->
            List.of(
                Command.named("new", "Create an identity and show it", IdentityGroup::make)
                    .with(TYPE),
                Command.named(
                        "token",
                        "Create a token for the console or HTTP, valid for 15 minutes",
                        IdentityGroup::makeToken)
                    .taking(Arguments.exactly(1, "<private-key>"))
                    .with(TYPE)));
  }

  private static void make(Call call) {
    KeyType type = type(call);
    Identity identity = Identity.generate(type, new SecureRandom());
    PrivateKey key = identity.privateKey();
    call.console()
        .out()
        .print(
            String.format(
                "{%n  \"PrivateKey\": \"%s\",%n  \"PublicKey\": \"%s\",%n  \"DID\": \"%s\",%n"
                    + "  \"KeyType\": \"%s\"%n}%n",
                key.raw().toHex(), key.publicKey().text(), identity.did(), type.word()));
  }

  private static void makeToken(Call call) {
    String key = call.arguments().getFirst();
    Identity identity =
        call.text("type").isPresent()
            ? Identity.parse(type(call), IdentityKeyReader.hex(call.console(), key))
            : IdentityKeyReader.identity(call.console(), key);
    Settings settings = Settings.of(call);
    NodeTokens tokens = CommandTokens.of(settings, identity, Clock.systemUTC());
    String token;
    try {
      token = tokens.get();
    } catch (DefraException unreachable) {
      call.console()
          .err()
          .println(
              "Warning: the token cannot name the node's identity: " + unreachable.getMessage());
      token = CommandTokens.offline(settings, identity, Clock.systemUTC());
    }
    call.console().out().println(token);
  }

  private static KeyType type(Call call) {
    return KeyType.byWord(call.text("type").orElse(KeyType.SECP256K1.word()));
  }
}
