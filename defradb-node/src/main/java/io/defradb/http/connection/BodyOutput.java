package io.defradb.http.connection;

import io.defradb.http.dispatch.StreamPump;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;

/** Writes a stream as the body of an HTTP response. An incomplete body lacks its last chunk. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
record BodyOutput(Channel channel, boolean isChunked) implements StreamPump.Output {
  @Override
  public void write(ByteBuffer bytes) {
    channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  @Override
  public void complete() {
    if (isChunked) {
      channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  @Override
  public void truncate() {
    channel.close();
  }
}
