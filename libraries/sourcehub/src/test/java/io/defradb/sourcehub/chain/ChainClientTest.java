package io.defradb.sourcehub.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.sourcehub.wire.Acp;
import io.defradb.sourcehub.wire.Cosmos;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against the test chain, which must also reject what a real chain rejects. */
@Timeout(120)
class ChainClientTest {
  private static final String POLICY =
      """
      {"name": "p", "resources": {"note": {
        "permissions": {"read": {"expr": "owner"}}, "relations": {"owner": {"types": ["actor"]}}}}}
      """;
  private static final PrivateKey KEY =
      PrivateKey.of(KeyType.SECP256K1, HexFormat.of().parseHex("11".repeat(32)));
  private static final Identity ANN = Identity.generate(KeyType.SECP256K1, new SecureRandom());
  private static final Identity BOB = Identity.generate(KeyType.ED25519, new SecureRandom());

  private final List<ChainConnection> connections = new ArrayList<>();
  private Profile profile = Profile.SOURCEHUB;
  private TestChain chain;

  @BeforeEach
  void start() throws IOException {
    chain = new TestChain("sourcehub");
  }

  @AfterEach
  void stop() {
    connections.forEach(ChainConnection::close);
    chain.close();
  }

  private ChainConnection connect(String chainId, Duration blockPauseMax) {
    var connection = new ChainConnection(chain.grpcAddress(), chainId, blockPauseMax);
    connections.add(connection);
    return connection;
  }

  private ChainConnection connect() {
    return connect(TestChain.ID, Duration.ofMinutes(1));
  }

  private AcpCommands commands(String fee) {
    var signer = new TransactionSigner(KEY, profile, fee);
    return new AcpCommands(
        new TransactionSender(connect(), new CometClient(chain.cometAddress()), signer), profile);
  }

  private static String token(Identity identity, String account) {
    return BearerTokens.mint(identity, "node", Instant.now(), Duration.ofMinutes(5), account, null);
  }

  private static Acp.Entity note(String id) {
    return Acp.Entity.newBuilder().setResource("note").setId(id).build();
  }

  private static void register(AcpCommands commands, String policy, Identity owner, String id) {
    String token = commands.chainToken(token(owner, commands.sender().address()), owner.did());
    commands.register(List.of(new AcpCommands.Registration(policy, note(id), token)), () -> {});
  }

  @Test
  void givenAKey_thenItsAddressIsTheOneThatTheChainsProgramDerives() {
    assertThat(Profile.SOURCEHUB.address(KEY.publicKey()))
        .isEqualTo("source1l3e9pgs3mmwuwrh95fecme0s0qtn28800et9e8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sourcehub", "vera"})
  void givenAProfile_whenAnObjectIsRegistered_thenOnlyItsOwnerHasAccessAndFeesArePaid(String name)
      throws IOException {
    chain.close();
    chain = new TestChain(name);
    profile = Profile.named(name);
    String address = chain.fund(KEY.publicKey(), 1000);
    AcpCommands commands = commands("200uopen");
    String policy = commands.createPolicy(POLICY, () -> {});
    String id = profile.objectId("bae-1");
    register(commands, policy, BOB, id);

    var queries = new AcpQueries(connect(), profile);
    assertThat(queries.verify(policy, note(id), "read", BOB.did(), ChainConnection.NEWEST))
        .isTrue();
    assertThat(queries.verify(policy, note(id), "read", ANN.did(), ChainConnection.NEWEST))
        .isFalse();
    assertThat(chain.objects()).containsExactly(name.equals("vera") ? "1" : "bae-1");
    assertThat(profile.docId(id)).isEqualTo("bae-1");
    assertThat(address).startsWith(name.equals("vera") ? "vera1" : "source1");
    assertThat(chain.balance(address)).isEqualTo(600);
    assertThatThrownBy(() -> register(commands, policy, ANN, id))
        .hasMessageContaining("already registered");
  }

  @Test
  void givenAnAccountThatCannotPay_thenTheErrorSaysWhy() {
    assertThatThrownBy(() -> commands("200uopen").createPolicy(POLICY, () -> {}))
        .hasMessageContaining("the account does not exist");
    String address = chain.fund(KEY.publicKey(), 199);
    assertThatThrownBy(() -> commands("200uopen").createPolicy(POLICY, () -> {}))
        .hasMessageContainingAll("insufficient funds", address);
    assertThatThrownBy(() -> commands("199uopen").createPolicy(POLICY, () -> {}))
        .hasMessageContaining("insufficient fees");
  }

  @Test
  void givenTwoNodesWithOneAccount_whenBothSendBeforeABlock_thenAllTransactionsAreExecuted() {
    chain.fund(KEY.publicKey(), 10_000);
    List<AcpCommands> nodes = List.of(commands("200uopen"), commands("200uopen"));
    String policy = nodes.get(0).createPolicy(POLICY, () -> {});
    chain.halt(true);
    List<CompletableFuture<Void>> sent = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      AcpCommands node = nodes.get(i % 2);
      String id = "n" + i;
      sent.add(
          CompletableFuture.runAsync(
              () -> register(node, policy, ANN, id), work -> new Thread(work).start()));
      await().atMost(Duration.ofMinutes(1)).until(() -> chain.mempoolSize() == sent.size());
    }
    assertThat(sent).noneMatch(CompletableFuture::isDone);

    chain.halt(false);
    sent.forEach(CompletableFuture::join);
    assertThat(chain.objects()).containsExactlyInAnyOrder("n0", "n1", "n2", "n3");
  }

  @ParameterizedTest
  @CsvSource({
    "sourcehub-test,7,0,0",
    "other,7,0,4",
    "sourcehub-test,8,0,4",
    "sourcehub-test,7,1,32"
  })
  void givenAnotherChainAccountOrSequenceInTheSignature_thenTheTestChainRejectsIt(
      String chainId, long number, long sequence, int code) throws IOException {
    var ledger = new Ledger(profile);
    var signer = new TransactionSigner(KEY, profile, "200uopen");
    ledger.fund(signer.address(), 1000);
    var message =
        TransactionSigner.typed(
            profile.qualify("MsgCreatePolicy"),
            Acp.MsgCreatePolicy.newBuilder().setCreator(signer.address()).build());
    var account =
        Cosmos.BaseAccount.newBuilder().setAccountNumber(number).setSequence(sequence).build();

    assertThat(ledger.broadcast(signer.sign(List.of(message), chainId, account)).getCode())
        .isEqualTo(code);
  }

  @Test
  void givenAnotherChain_thenNothingIsRead() {
    var queries = new AcpQueries(connect("production", Duration.ofMinutes(1)), profile);

    assertThatThrownBy(() -> queries.policy("1", ChainConnection.NEWEST))
        .hasMessageContaining("its chain is sourcehub-test instead of production");
    assertThat(chain.calls()).containsExactly("GetNodeInfo");
  }

  @Test
  void givenANodeOfTheChainWithoutNewBlocks_thenItsStateIsNotUsedUntilBlocksFollow() {
    chain.fund(KEY.publicKey(), 1000);
    String policy = commands("200uopen").createPolicy(POLICY, () -> {});
    var queries = new AcpQueries(connect(TestChain.ID, Duration.ofMillis(200)), profile);

    chain.halt(true);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThatThrownBy(() -> queries.relationships(policy, "note"))
                .hasMessageContaining("no block has followed"));
    chain.halt(false);
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> queries.relationships(policy, "note").value().isEmpty());
  }

  @Test
  void givenATokenThatIsNotTheCallersOrNotForTheAccount_thenItIsNotChosen() {
    String ofAnn = ChainTokens.choose(token(ANN, "source1a"), ANN.did(), "source1a");
    String copied =
        "e30."
            + Base64.getUrlEncoder()
                .encodeToString(
                    ("{\"chain_token\":\"" + ofAnn + "\"}").getBytes(StandardCharsets.UTF_8))
            + ".";

    assertThat(ChainTokens.choose(copied, ANN.did(), "source1a")).isEqualTo(ofAnn);
    assertThatThrownBy(() -> ChainTokens.choose(copied, BOB.did(), "source1a"))
        .hasMessageContaining("the caller's DID in iss");
    assertThatThrownBy(() -> ChainTokens.choose(token(ANN, "source1b"), ANN.did(), "source1a"))
        .hasMessageContaining("--source-hub-address");
    assertThatThrownBy(() -> ChainTokens.choose(null, ANN.did(), "source1a"))
        .hasMessageContaining("--source-hub-address");
  }
}
