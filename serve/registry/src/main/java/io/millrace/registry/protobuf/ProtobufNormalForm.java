package io.millrace.registry.protobuf;

import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Rpc;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.Service;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One text for all ways of writing a Protobuf file: types by their full names, fields by number, imports and options by name.
 * Messages stay in their order, since events name them by it.
 */
final class ProtobufNormalForm {
    /** Wire writes parts in the order of their places. */
    private static final Location NOWHERE = Location.get("");

    private final Schema linked;

    ProtobufNormalForm(Schema linked) {
        this.linked = linked;
    }

    ProtoFileElement of(ProtoFileElement file) {
        String scope = file.getPackageName() == null ? "" : file.getPackageName() + ".";
        return new ProtoFileElement(
                NOWHERE,
                file.getPackageName(),
                file.getSyntax(),
                sorted(file.getImports()),
                sorted(file.getPublicImports()),
                sorted(file.getWeakImports()),
                types(file.getTypes(), scope),
                file.getServices().stream()
                        .map(service -> service(service, scope + service.getName()))
                        .toList(),
                file.getExtendDeclarations(),
                options(file.getOptions()));
    }

    private static List<String> sorted(List<String> names) {
        return names.stream().sorted().toList();
    }

    private static List<OptionElement> options(List<OptionElement> options) {
        return options.stream()
                .sorted(Comparator.comparing(OptionElement::getName).thenComparing(OptionElement::toSchema))
                .toList();
    }

    private List<TypeElement> types(List<TypeElement> types, String scope) {
        return types.stream().map(type -> type(type, scope)).toList();
    }

    private TypeElement type(TypeElement type, String scope) {
        if (type instanceof MessageElement message) {
            return message(message, scope + message.getName());
        }
        EnumElement values = (EnumElement) type;
        return new EnumElement(
                NOWHERE,
                values.getName(),
                "",
                options(values.getOptions()),
                values.getConstants().stream()
                        .map(each -> new EnumConstantElement(
                                NOWHERE, each.getName(), each.getTag(), "", options(each.getOptions())))
                        .toList(),
                values.getReserveds());
    }

    private MessageElement message(MessageElement message, String name) {
        MessageType type = linked.getType(name) instanceof MessageType found ? found : null;
        return new MessageElement(
                NOWHERE,
                message.getName(),
                "",
                types(message.getNestedTypes(), name + "."),
                options(message.getOptions()),
                message.getReserveds(),
                fields(message.getFields(), type),
                message.getOneOfs().stream()
                        .map(oneOf -> new OneOfElement(
                                oneOf.getName(),
                                "",
                                fields(oneOf.getFields(), type),
                                oneOf.getGroups(),
                                options(oneOf.getOptions()),
                                NOWHERE))
                        .sorted(Comparator.comparing(OneOfElement::getName))
                        .toList(),
                message.getExtensions(),
                message.getGroups(),
                message.getExtendDeclarations());
    }

    private ServiceElement service(ServiceElement service, String name) {
        Service linkedService = linked.getService(name);
        return new ServiceElement(
                NOWHERE,
                service.getName(),
                "",
                service.getRpcs().stream()
                        .map(each -> {
                            Rpc rpc = linkedService == null ? null : linkedService.rpc(each.getName());
                            return new RpcElement(
                                    NOWHERE,
                                    each.getName(),
                                    "",
                                    rpc == null ? each.getRequestType() : fullName(rpc.getRequestType()),
                                    rpc == null ? each.getResponseType() : fullName(rpc.getResponseType()),
                                    each.getRequestStreaming(),
                                    each.getResponseStreaming(),
                                    options(each.getOptions()));
                        })
                        .toList(),
                options(service.getOptions()));
    }

    private static List<FieldElement> fields(List<FieldElement> fields, @Nullable MessageType message) {
        return fields.stream()
                .sorted(Comparator.comparingInt(FieldElement::getTag))
                .map(each -> {
                    Field field = message == null ? null : ProtobufSchema.field(message, each.getTag());
                    return new FieldElement(
                            NOWHERE,
                            each.getLabel(),
                            field == null ? each.getType() : fullName(field),
                            each.getName(),
                            each.getDefaultValue(),
                            each.getJsonName(),
                            each.getTag(),
                            "",
                            options(each.getOptions()));
                })
                .toList();
    }

    private static String fullName(Field field) {
        ProtoType type = field.getType();
        return type != null && type.isMap()
                ? "map<" + fullName(type.getKeyType()) + ", " + fullName(type.getValueType()) + ">"
                : fullName(type);
    }

    private static String fullName(@Nullable ProtoType type) {
        return type == null || type.isScalar() ? String.valueOf(type) : "." + type;
    }
}
