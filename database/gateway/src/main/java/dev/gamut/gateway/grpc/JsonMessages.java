package dev.gamut.gateway.grpc;

import com.linecorp.armeria.common.grpc.GrpcJsonMarshaller;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Messages in JSON, of which requests are read within their bounds.
///
/// Few callers send JSON, and the marshaller generates a class for each kind of message: that is a
/// third of what a node does to start, and so left to the first call that needs it.
final class JsonMessages implements GrpcJsonMarshaller {
  private final ServiceDescriptor service;
  private final AtomicReference<@Nullable GrpcJsonMarshaller> json = new AtomicReference<>();

  JsonMessages(ServiceDescriptor service) {
    this.service = service;
  }

  private GrpcJsonMarshaller json() {
    GrpcJsonMarshaller made = json.get();
    if (made == null) {
      made = GrpcJsonMarshaller.of(service);
      json.set(made);
    }
    return made;
  }

  @Override
  public <T> void serializeMessage(Marshaller<T> marshaller, T message, OutputStream out)
      throws IOException {
    json().serializeMessage(marshaller, message, out);
  }

  @Override
  @SuppressWarnings("unchecked") // It reads what its type says.
  public <T> T deserializeMessage(Marshaller<T> marshaller, InputStream in) throws IOException {
    return marshaller instanceof RequestMarshaller<?> request
        ? (T) request.parseJson(in)
        : json().deserializeMessage(marshaller, in);
  }
}
