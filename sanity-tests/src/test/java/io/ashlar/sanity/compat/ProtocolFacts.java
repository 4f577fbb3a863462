package io.ashlar.sanity.compat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** Lists the gRPC methods, field numbers and enum values that controllers and nodes exchange. */
final class ProtocolFacts {
  private final Set<String> facts = new TreeSet<>();

  private ProtocolFacts() {}

  /** Covers all of Ashlar's own proto files. CSI and plugin registration are Kubernetes'. */
  static Set<String> of(ProductClasses product) throws IOException, ReflectiveOperationException {
    Set<FileDescriptor> files = new HashSet<>();
    for (Class<?> type : product.protobuf()) {
      if (Message.class.isAssignableFrom(type)) {
        files.add(((Descriptor) type.getMethod("getDescriptor").invoke(null)).getFile());
      }
    }
    ProtocolFacts protocol = new ProtocolFacts();
    files.stream()
        .filter(file -> file.getPackage().startsWith("ashlar."))
        .forEach(protocol::addFile);
    return protocol.facts;
  }

  private void addFile(FileDescriptor file) {
    file.getMessageTypes().forEach(this::addMessage);
    file.getEnumTypes().forEach(this::addEnum);
    for (var service : file.getServices()) {
      for (var method : service.getMethods()) {
        facts.add(
            "%s(%s%s) returns %s%s"
                .formatted(
                    method.getFullName(),
                    method.isClientStreaming() ? "stream " : "",
                    method.getInputType().getName(),
                    method.isServerStreaming() ? "stream " : "",
                    method.getOutputType().getName()));
      }
    }
  }

  private void addMessage(Descriptor message) {
    message.getNestedTypes().forEach(this::addMessage);
    message.getEnumTypes().forEach(this::addEnum);
    for (var field : message.getFields()) {
      String type =
          switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name();
          };
      facts.add(
          "%s = %d: %s%s"
              .formatted(
                  field.getFullName(), field.getNumber(), type, field.isRepeated() ? "[]" : ""));
    }
  }

  private void addEnum(EnumDescriptor type) {
    type.getValues().forEach(value -> facts.add(value.getFullName() + " = " + value.getNumber()));
  }
}
