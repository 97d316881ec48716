package dev.gamut.gateway.grpc;

import com.linecorp.armeria.common.grpc.GrpcJsonMarshaller;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Converts gRPC messages to and from JSON, and applies the size limits to requests.
///
/// The underlying marshaller is created on first use. It generates a class for each message type,
/// which would be a third of a node's startup work, and few callers send JSON.
final class GrpcJsonConverter implements GrpcJsonMarshaller {
  private final ServiceDescriptor service;
  private final AtomicReference<@Nullable GrpcJsonMarshaller> json = new AtomicReference<>();

  GrpcJsonConverter(ServiceDescriptor service) {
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
