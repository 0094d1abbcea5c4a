package io.defradb.replication.testing;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.TransferMeter;
import io.defradb.libp2p.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A transport that copies every byte that its host sends to {@code sent}. */
public record WireTap(Transport transport, ByteArrayOutputStream sent) implements Transport {
  @Override
  public boolean serves(Multiaddr address) {
    return transport.serves(address);
  }

  @Override
  public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
    return transport.dial(address, limit).thenApply(pipe -> new TappedPipe(pipe, sent));
  }

  @Override
  public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
    return transport.listen(address, pipe -> accepted.accept(new TappedPipe(pipe, sent)));
  }

  private record TappedPipe(Pipe pipe, ByteArrayOutputStream sent) implements Pipe {
    @Override
    public void write(byte[] array, int from, int length) {
      sent.write(array, from, length);
      pipe.write(array, from, length);
    }

    @Override
    public void read(PipeReader reader) {
      pipe.read(reader);
    }

    @Override
    public TransferMeter meter() {
      return pipe.meter();
    }

    @Override
    public void flush() {
      pipe.flush();
    }

    @Override
    public boolean isWritable() {
      return pipe.isWritable();
    }

    @Override
    public EventLoop loop() {
      return pipe.loop();
    }

    @Override
    public Multiaddr localAddress() {
      return pipe.localAddress();
    }

    @Override
    public Multiaddr remoteAddress() {
      return pipe.remoteAddress();
    }

    @Override
    public void close() {
      pipe.close();
    }
  }
}
