package dev.gamut.gateway.http;

import dev.gamut.base.Text;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Allows keys and lock names such as `./a` and `..;b` in a path.
///
/// Armeria rejects a path with a dot segment, even a percent-encoded one, because a file server
/// would resolve it. Keys and lock names are never resolved, so this class masks their dots before
/// Armeria parses the path, and [ReceivedHttpRequest] restores them. Dot segments elsewhere in a
/// path, and `..` segments, are still rejected.
final class DotSegments {
  /// Cannot occur in a received path, which has one character for each byte.
  private static final char MASK = '\u2024';

  private static final Pattern NAME =
      Pattern.compile(
          Text.format(
              "(?:\\w+://[^/]*)?/+%s/+(?:%s/+[^/?]+/+%s|%s)/+([^/?]+)",
              literal("v1"), literal("tables"), literal("items"), literal("locks")));

  /// Matches the first dot of a `.`, `.;` or `..;` segment. Armeria treats `\` like `/`.
  private static final Pattern DOT =
      Pattern.compile(
          "(?<=^|\\\\|%2F|%5C)(?:\\.|%2E)(?=$|\\\\|%2F|%5C|(?:\\.|%2E)?(?:;|%3B))",
          Pattern.CASE_INSENSITIVE);

  private DotSegments() {}

  /// Returns a pattern for a word in which any character may be percent-encoded.
  private static String literal(String word) {
    return word.chars()
        .mapToObj(c -> Text.format("(?:%c|(?i:%%%x))", c, c))
        .collect(Collectors.joining());
  }

  /// Masks the dot segments of the key or lock name in a request target, if it has one.
  static String mask(String target) {
    Matcher name = NAME.matcher(target);
    if (!name.lookingAt()) {
      return target;
    }
    Matcher dots = DOT.matcher(name.group(1));
    if (!dots.find()) {
      return target;
    }
    return target.substring(0, name.start(1))
        + dots.replaceAll(String.valueOf(MASK))
        + target.substring(name.end(1));
  }

  /// Restores the dots in a result of [#mask].
  static String unmask(String target) {
    return target.replace(MASK, '.');
  }

  /// Masks the requests of a connection whose codec Armeria has chosen.
  ///
  /// @param firstHttp1Handler the name of the first handler that reads decoded HTTP/1.1 requests
  static void install(ChannelPipeline pipeline, String firstHttp1Handler) {
    if (!installHttp2(pipeline) && pipeline.context(firstHttp1Handler) != null) {
      pipeline.addBefore(firstHttp1Handler, null, new Http1Mask());
    }
  }

  /// Returns false if the connection does not use HTTP/2.
  private static boolean installHttp2(ChannelPipeline pipeline) {
    Http2ConnectionHandler codec = pipeline.get(Http2ConnectionHandler.class);
    if (codec != null) {
      Http2ConnectionDecoder decoder = codec.decoder();
      decoder.frameListener(new Http2Mask(decoder.frameListener()));
    }
    return codec != null;
  }

  private static final class Http1Mask extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        request.setUri(mask(request.uri()));
      }
      context.fireChannelRead(message);
      // The request may have upgraded the connection.
      if (!context.isRemoved() && installHttp2(context.pipeline())) {
        context.pipeline().remove(this);
      }
    }
  }

  private static final class Http2Mask extends Http2FrameListenerDecorator {
    Http2Mask(Http2FrameListener next) {
      super(next);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int streamDependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean endOfStream)
        throws Http2Exception {
      onHeadersRead(context, streamId, headers, padding, endOfStream);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean endOfStream)
        throws Http2Exception {
      if (headers.path() != null) {
        String masked = mask(headers.path().toString());
        if (masked.indexOf(MASK) >= 0) {
          headers.path(masked);
        }
      }
      listener.onHeadersRead(context, streamId, headers, padding, endOfStream);
    }
  }
}
