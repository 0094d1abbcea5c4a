package io.defradb.libp2p.portmap;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Requests port mappings from a router by NAT-PMP (RFC 6886). */
record NatPmpRouter(InetAddress localIp, InetSocketAddress gateway) implements Router {
  static final int PORT = 5351;

  private static final int EXTERNAL_ADDRESS = 0;
  private static final int MAP_UDP = 1;
  private static final int MAP_TCP = 2;
  private static final int RESPONSE = 128;
  private static final int FIRST_WAIT_MILLIS = 250;
  private static final int ATTEMPTS = 3;

  @Override
  public InetAddress externalIp() throws IOException {
    byte[] ip = new byte[4];
    request(new byte[] {0, EXTERNAL_ADDRESS}, 12).get(8, ip);
    return InetAddress.getByAddress(ip);
  }

  @Override
  public int map(LocalPort port, int externalPort, Duration lease) throws IOException {
    ByteBuffer request =
        ByteBuffer.allocate(12)
            .putShort((short) (port.isUdp() ? MAP_UDP : MAP_TCP))
            .putShort((short) 0)
            .putShort((short) port.number())
            .putShort((short) externalPort)
            .putInt((int) lease.toSeconds());
    return Short.toUnsignedInt(request(request.array(), 16).getShort(10));
  }

  @Override
  public void unmap(LocalPort port, int externalPort) throws IOException {
    map(port, 0, Duration.ZERO);
  }

  /** Sends a request until the response arrives, and doubles the wait each time. */
  private ByteBuffer request(byte[] request, int responseBytes) throws IOException {
    try (var socket = new DatagramSocket(0, localIp)) {
      socket.connect(gateway); // drops datagrams of other senders
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        socket.send(new DatagramPacket(request, request.length));
        socket.setSoTimeout(FIRST_WAIT_MILLIS << attempt);
        var packet = new DatagramPacket(new byte[responseBytes], responseBytes);
        try {
          socket.receive(packet);
        } catch (SocketTimeoutException lost) {
          continue;
        }
        return check(packet, request[1]);
      }
    }
    throw new SocketTimeoutException("the router does not respond to NAT-PMP");
  }

  private static ByteBuffer check(DatagramPacket packet, int operation) throws IOException {
    var response = ByteBuffer.wrap(packet.getData());
    int result = Short.toUnsignedInt(response.getShort(2));
    if (result != 0) {
      throw new RouterRefusedException("NAT-PMP", result);
    }
    if (packet.getLength() < response.capacity() || response.getShort(0) != RESPONSE + operation) {
      throw new IOException("the router's response is not valid NAT-PMP");
    }
    return response;
  }
}
