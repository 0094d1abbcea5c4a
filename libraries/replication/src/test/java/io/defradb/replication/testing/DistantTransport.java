package io.defradb.replication.testing;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Makes every peer of a simulated host count as a peer on another machine. */
record DistantTransport(Transport transport) implements Transport {
  @Override
  public boolean serves(Multiaddr address) {
    return transport.serves(address);
  }

  @Override
  public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
    return transport.dial(address, limit).thenApply(DistantTransport::proxied);
  }

  @Override
  public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
    return transport.listen(address, pipe -> accepted.accept(proxied(pipe)));
  }

  private static Pipe proxied(Pipe pipe) {
    return (Pipe)
        Proxy.newProxyInstance(
            Pipe.class.getClassLoader(),
            new Class<?>[] {Pipe.class},
            (self, method, arguments) ->
                method.getName().equals("isProxied") ? true : method.invoke(pipe, arguments));
  }
}
