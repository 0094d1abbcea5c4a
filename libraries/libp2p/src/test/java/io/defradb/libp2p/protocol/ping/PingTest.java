package io.defradb.libp2p.protocol.ping;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamHandler;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.multiformats.Bytes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PingTest {
  private final List<String> calls = new ArrayList<>();

  @Test
  void givenAPing_whenItsEchoFindsNoRoom_thenTheStreamIsGivenUp() {
    Stream full =
        fake(Stream.class, (proxy, method, arguments) -> onStream(method.getName(), arguments));
    Host host =
        fake(
            Host.class,
            (proxy, method, arguments) -> {
              ((StreamHandler) arguments[1]).opened(full);
              return null;
            });
    Ping.serve(host);
    assertThat(calls).containsExactly("read", "pause", "write", "reset");
  }

  /** Delivers a ping as soon as the stream is read. */
  private Object onStream(String method, Object[] arguments) {
    calls.add(method);
    if (method.equals("read")) {
      ((StreamReader) arguments[0]).data(Bytes.utf8("x"));
    }
    return method.equals("write")
        ? CompletableFuture.failedStage(new DefraException(ErrorCode.BUSY, "full"))
        : null;
  }

  private static <T> T fake(Class<T> type, InvocationHandler answers) {
    return type.cast(
        Proxy.newProxyInstance(PingTest.class.getClassLoader(), new Class<?>[] {type}, answers));
  }
}
