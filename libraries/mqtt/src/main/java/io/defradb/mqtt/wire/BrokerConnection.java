package io.defradb.mqtt.wire;

import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.multiformats.Bytes;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection to a broker. It acknowledges nothing by itself and keeps no state of the
 * session, because the subscriber stores that state together with the documents. Not thread-safe;
 * another thread ends it by closing its socket.
 */
public final class BrokerConnection implements AutoCloseable {
  /** The greatest size of a message with its topic, in bytes. */
  public static final int MESSAGE_BYTES_MAX = PacketCodec.BYTES_MAX;

  /** The messages that a broker of version 5 may send before it awaits acknowledgements. */
  private static final int IN_FLIGHT_MAX = 1024;

  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int KEEP_ALIVE_SECONDS = 60;
  private static final int SESSION_EXPIRY = 0x11;
  private static final int SERVER_KEEP_ALIVE = 0x13;
  private static final int RECEIVE_MAXIMUM = 0x21;
  private static final int NEVER = 0xffffffff;

  private final Socket plain;
  private final PacketCodec codec = new PacketCodec();
  private Socket socket;
  private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
  private long pingIntervalNanos = TimeUnit.SECONDS.toNanos(KEEP_ALIVE_SECONDS) / 4;
  private @Nullable Duration sessionExpiry;
  private long pingedNanos = System.nanoTime();

  /** The time for which reads have waited in vain since the last packet. */
  private long silentNanos;

  /** Takes over an unconnected socket. */
  public BrokerConnection(Socket socket) {
    this.plain = socket;
    this.socket = socket;
  }

  /** Connects, and returns whether the broker has a session of the client. */
  public boolean connect(MqttSource source, String clientId, Credentials credentials)
      throws IOException {
    return open(source, credentials, request(source, clientId, credentials, true));
  }

  /** Connects only to delete the session of a client, and disconnects. */
  public void deleteSession(MqttSource source, String clientId, Credentials credentials)
      throws IOException {
    open(source, credentials, request(source, clientId, credentials, false));
    disconnect();
  }

  private boolean open(MqttSource source, Credentials credentials, MqttMessage request)
      throws IOException {
    MqttSource.Address address = MqttSource.address(source.broker());
    plain.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
    plain.setTcpNoDelay(true);
    plain.setSoTimeout(TIMEOUT_MILLIS);
    if (address.isSecure()) {
      var secure =
          (SSLSocket)
              credentials.tls().get().createSocket(plain, address.host(), address.port(), true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      secure.startHandshake();
      socket = secure;
    }
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    send(List.of(request));
    MqttMessage response = codec.read(in.readUnsignedByte(), in).message();
    if (!(response instanceof MqttConnAckMessage accepted)) {
      throw new ProtocolException("it does not respond like an MQTT broker");
    }
    int code = Byte.toUnsignedInt(accepted.variableHeader().connectReturnCode().byteValue());
    if (code != 0) {
      throw new ProtocolException(BrokerErrors.of(code));
    }
    MqttProperties.MqttProperty<?> keepAlive =
        accepted.variableHeader().properties().getProperty(SERVER_KEEP_ALIVE);
    if (keepAlive != null && keepAlive.value() instanceof Integer seconds && seconds > 0) {
      pingIntervalNanos = Math.min(pingIntervalNanos, TimeUnit.SECONDS.toNanos(seconds) / 2);
    }
    MqttProperties.MqttProperty<?> expiry =
        accepted.variableHeader().properties().getProperty(SESSION_EXPIRY);
    if (expiry != null && expiry.value() instanceof Integer seconds && seconds != NEVER) {
      sessionExpiry = Duration.ofSeconds(Integer.toUnsignedLong(seconds));
    }
    return accepted.variableHeader().isSessionPresent();
  }

  /**
   * Returns how long the broker keeps the session without a connection, if it has named a limit.
   */
  public Optional<Duration> sessionExpiry() {
    return Optional.ofNullable(sessionExpiry);
  }

  private static MqttMessage request(
      MqttSource source, String clientId, Credentials credentials, boolean isStored) {
    var properties = new MqttProperties();
    properties.add(new MqttProperties.IntegerProperty(SESSION_EXPIRY, isStored ? NEVER : 0));
    properties.add(new MqttProperties.IntegerProperty(RECEIVE_MAXIMUM, IN_FLIGHT_MAX));
    return MqttMessageBuilders.connect()
        .protocolVersion(source.version().equals("5") ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
        .clientId(clientId)
        .cleanSession(!isStored)
        .keepAlive(KEEP_ALIVE_SECONDS)
        .properties(properties)
        .username(credentials.username().isEmpty() ? null : credentials.username())
        .password(
            credentials.password().isEmpty()
                ? null
                : credentials.password().getBytes(StandardCharsets.UTF_8))
        .build();
  }

  /** Subscribes. Await {@link Packet.Subscribed} before the next call. */
  public void subscribe(List<String> filters, int qos) throws IOException {
    MqttMessageBuilders.SubscribeBuilder request = MqttMessageBuilders.subscribe().messageId(1);
    filters.forEach(filter -> request.addSubscription(MqttQoS.valueOf(qos), filter));
    send(List.of(request.build()));
  }

  /** Ends subscriptions. Await {@link Packet.Unsubscribed} before the next call. */
  public void unsubscribe(List<String> filters) throws IOException {
    MqttMessageBuilders.UnsubscribeBuilder request = MqttMessageBuilders.unsubscribe().messageId(2);
    filters.forEach(request::addTopicFilter);
    send(List.of(request.build()));
  }

  /** Returns whether the next packet has begun to arrive. */
  public boolean hasInput() throws IOException {
    return in.available() > 0 || plain.getInputStream().available() > 0;
  }

  /** Returns the next packet; {@code null} if none arrives in time, or it needs no action. */
  public @Nullable Packet read(Duration wait) throws IOException {
    keepAlive();
    int first;
    try {
      socket.setSoTimeout((int) wait.toMillis());
      first = in.readUnsignedByte();
    } catch (SocketTimeoutException quiet) {
      silentNanos += wait.toNanos();
      if (silentNanos > pingIntervalNanos + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
        throw quiet;
      }
      return null;
    }
    silentNanos = 0;
    socket.setSoTimeout(TIMEOUT_MILLIS);
    PacketCodec.Read read = codec.read(first, in);
    try {
      return packet(read.message(), read.skipped());
    } finally {
      ReferenceCountUtil.release(read.message());
    }
  }

  private static @Nullable Packet packet(MqttMessage message, int skipped) throws IOException {
    MqttFixedHeader header = message.fixedHeader();
    if (message instanceof MqttPublishMessage publish) {
      return new Packet.Publish(
          publish.variableHeader().topicName(),
          header.qosLevel().value(),
          publish.variableHeader().packetId(),
          header.isDup(),
          header.isRetain(),
          Bytes.wrap(ByteBufUtil.getBytes(publish.payload())),
          publish.payload().readableBytes() + skipped);
    }
    return switch (header.messageType()) {
      case PUBREL ->
          new Packet.Release(((MqttMessageIdVariableHeader) message.variableHeader()).messageId());
      case SUBACK -> new Packet.Subscribed(((MqttSubAckMessage) message).payload().reasonCodes());
      case UNSUBACK -> new Packet.Unsubscribed();
      case DISCONNECT ->
          throw new ProtocolException(
              BrokerErrors.of(
                  message.variableHeader()
                          instanceof MqttReasonCodeAndPropertiesVariableHeader reason
                      ? Byte.toUnsignedInt(reason.reasonCode())
                      : 0));
      default -> null;
    };
  }

  /** Acknowledges messages and releases, in their order. */
  public void acknowledge(List<Packet> packets) throws IOException {
    List<MqttMessage> responses = new ArrayList<>();
    for (Packet packet : packets) {
      if (packet instanceof Packet.Publish publish && publish.qos() > 0) {
        responses.add(
            response(
                publish.qos() == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC,
                publish.id()));
      } else if (packet instanceof Packet.Release release) {
        responses.add(response(MqttMessageType.PUBCOMP, release.id()));
      }
    }
    send(responses);
  }

  private static MqttMessage response(MqttMessageType type, int id) {
    return new MqttMessage(
        new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0),
        MqttMessageIdVariableHeader.from(id));
  }

  /** Pings the broker if that is due. Call it regularly while nothing is read. */
  public void keepAlive() throws IOException {
    if (System.nanoTime() - pingedNanos >= pingIntervalNanos) {
      pingedNanos = System.nanoTime();
      send(List.of(MqttMessage.PINGREQ));
    }
  }

  /**
   * Disconnects, and waits until the broker has closed the connection. A socket that is closed with
   * unread messages is reset, and the broker may then miss the last acknowledgements.
   */
  public void disconnect() throws IOException {
    send(List.of(MqttMessage.DISCONNECT));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    socket.setSoTimeout(1000);
    byte[] unread = new byte[1 << 16];
    for (int count = 0; count >= 0 && System.nanoTime() - end < 0; ) {
      count = in.read(unread);
    }
  }

  private void send(List<MqttMessage> messages) throws IOException {
    if (!messages.isEmpty()) {
      socket.getOutputStream().write(codec.encode(messages));
    }
  }

  @Override
  public void close() throws IOException {
    codec.close();
    plain.close();
  }
}
