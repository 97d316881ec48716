"""Converts a descriptor set from `protoc --include_source_info` into a page of the manual."""

import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

from google.protobuf.descriptor_pb2 import DescriptorProto as Message
from google.protobuf.descriptor_pb2 import EnumDescriptorProto as Enum
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field
from google.protobuf.descriptor_pb2 import FileDescriptorProto as File
from google.protobuf.descriptor_pb2 import FileDescriptorSet
from google.protobuf.descriptor_pb2 import ServiceDescriptorProto as Service

# Identifies an element of a file by field numbers and indexes, as in SourceCodeInfo.
Location = tuple[int, ...]


class Reference:
    """The Markdown lines that describe one .proto file."""

    def __init__(self, file: File) -> None:
        self.file = file
        self.comments = {
            tuple(found.path): textwrap.dedent(found.leading_comments + found.trailing_comments)
            for found in file.source_code_info.location
        }

    def lines(self) -> Iterator[str]:
        yield f"# gRPC package `{self.file.package}`\n"
        yield self.comments[(File.SYNTAX_FIELD_NUMBER,)]
        for index, service in enumerate(self.file.service):
            yield from self.service(service, (File.SERVICE_FIELD_NUMBER, index))
        yield "\n## Types"
        for index, message in enumerate(self.file.message_type):
            yield from self.message(message, "", (File.MESSAGE_TYPE_FIELD_NUMBER, index))
        for index, enum in enumerate(self.file.enum_type):
            yield from self.enum(enum, "", (File.ENUM_TYPE_FIELD_NUMBER, index))

    def service(self, service: Service, at: Location) -> Iterator[str]:
        yield f"\n## Service {service.name}\n\n{self.comments[at]}"
        for index, method in enumerate(service.method):
            request = "stream " * method.client_streaming + self.link(method.input_type)
            response = "stream " * method.server_streaming + self.link(method.output_type)
            yield f"### {method.name}\n\n{request} → {response}\n"
            yield self.comments[(*at, Service.METHOD_FIELD_NUMBER, index)]

    def message(self, message: Message, outer: str, at: Location) -> Iterator[str]:
        name = outer + message.name
        yield f"\n### {name} {{#type-{name}}}\n\n{self.comments[at]}"
        if message.field:
            yield "| Field | Type | Description |\n|---|---|---|"
        for index, field in enumerate(message.field):
            comment = self.cell((*at, Message.FIELD_FIELD_NUMBER, index))
            if field.HasField("oneof_index") and not field.proto3_optional:
                oneof = message.oneof_decl[field.oneof_index].name
                about = self.cell((*at, Message.ONEOF_DECL_FIELD_NUMBER, field.oneof_index))
                comment += f" *One of `{oneof}`.* {about}"
            yield f"| `{field.name}` | {self.type(field, message)} | {comment} |"
        for index, nested in enumerate(message.nested_type):
            if not nested.options.map_entry:
                location = (*at, Message.NESTED_TYPE_FIELD_NUMBER, index)
                yield from self.message(nested, f"{name}.", location)
        for index, enum in enumerate(message.enum_type):
            yield from self.enum(enum, f"{name}.", (*at, Message.ENUM_TYPE_FIELD_NUMBER, index))

    def enum(self, enum: Enum, outer: str, at: Location) -> Iterator[str]:
        name = outer + enum.name
        yield f"\n### {name} {{#type-{name}}}\n\n{self.comments[at]}"
        yield "| Value | Description |\n|---|---|"
        for index, value in enumerate(enum.value):
            yield f"| `{value.name}` | {self.cell((*at, Enum.VALUE_FIELD_NUMBER, index))} |"

    def type(self, field: Field, message: Message) -> str:
        for nested in message.nested_type:
            if nested.options.map_entry and field.type_name.endswith(f".{nested.name}"):
                key, value = (self.type(part, nested) for part in nested.field)
                return f"map from {key} to {value}"
        label = "repeated " * (field.label == Field.LABEL_REPEATED)
        label += "optional " * field.proto3_optional
        if field.type_name:
            return label + self.link(field.type_name)
        return label + Field.Type.Name(field.type).removeprefix("TYPE_").lower()

    def link(self, type_name: str) -> str:
        name = type_name.removeprefix(f".{self.file.package}.")
        return f"[{name}](#type-{name})"

    def cell(self, at: Location) -> str:
        return " ".join(self.comments[at].split()).replace("|", r"\|")


if __name__ == "__main__":
    [proto] = FileDescriptorSet.FromString(Path(sys.argv[1]).read_bytes()).file
    print("\n".join(Reference(proto).lines()).replace("<", "&lt;"))
