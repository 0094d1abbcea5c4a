package io.defradb.libp2p.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.NameLookup;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AddressTokensTest {
  private static final InetSocketAddress CLIENT = address(1, 4001);

  private final AtomicInteger pending = new AtomicInteger(1000);
  private final AddressTokens tokens = new AddressTokens(new SecureRandom(), pending::get);

  private static InetSocketAddress address(int lastByte, int port) {
    byte[] ip = {127, 0, 0, (byte) lastByte};
    return new InetSocketAddress(NameLookup.ip(Multiaddr.quic(ip, port)), port);
  }

  private ByteBuf token(byte[] connectionId) {
    ByteBuf token = Unpooled.buffer();
    assertThat(tokens.writeToken(token, Unpooled.wrappedBuffer(connectionId), CLIENT)).isTrue();
    assertThat(token.readableBytes()).isLessThanOrEqualTo(tokens.maxTokenLength());
    return token;
  }

  @Test
  void givenFewHandshakes_whenAClientBegins_thenItNeedsNoToken() {
    pending.set(0);
    ByteBuf none = Unpooled.buffer();
    assertThat(tokens.writeToken(none, Unpooled.buffer(), CLIENT)).isFalse();
    assertThat(none.isReadable()).isFalse();
  }

  @Test
  void givenAToken_whenItsClientRepeatsIt_thenTheConnectionIdIsFoundInIt() {
    byte[] id = new byte[20];
    new SecureRandom().nextBytes(id);
    ByteBuf token = token(id);
    int offset = tokens.validateToken(token.slice(), CLIENT);
    assertThat(token.slice(offset, token.readableBytes() - offset))
        .isEqualTo(Unpooled.wrappedBuffer(id));
  }

  @Test
  void givenAToken_whenAnotherAddressOrServerSeesIt_thenItIsInvalid() {
    ByteBuf token = token(new byte[8]);
    assertThat(tokens.validateToken(token.slice(), address(2, 4001))).isNegative();
    assertThat(tokens.validateToken(token.slice(), address(1, 4002))).isNegative();
    assertThat(new AddressTokens(new SecureRandom(), pending::get).validateToken(token, CLIENT))
        .isNegative();
  }

  @Test
  void givenAChangedOrShortToken_whenSeen_thenItIsInvalid() {
    ByteBuf token = token(new byte[8]);
    for (int i = 0; i < token.readableBytes(); i++) {
      ByteBuf changed = token.copy();
      changed.setByte(i, changed.getByte(i) ^ 1);
      assertThat(tokens.validateToken(changed, CLIENT)).isNegative();
      assertThat(tokens.validateToken(token.slice(0, i), CLIENT)).isNegative();
    }
  }
}
