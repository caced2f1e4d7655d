package io.millrace.plan.postgres;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.xml.XMLConstants;
import org.w3c.dom.Attr;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;

/** Writes a node as PostgreSQL's {@code xpath} returns it. An element declares the namespaces that it uses of those around it. */
final class XmlText {
    /** The key of the user data with the place of an attribute in its element. */
    static final String PLACE = "place";

    private final StringBuilder text = new StringBuilder();
    private final Node top;

    /** The declarations that the top element needs, by the name of their attribute. */
    private final Map<String, String> inherited = new LinkedHashMap<>();

    private int endOfDeclarations;

    private XmlText(Node top) {
        this.top = top;
    }

    static String of(Node node) {
        if (node instanceof Attr attribute) {
            return escaped(attribute.getValue());
        }
        XmlText writer = new XmlText(node);
        writer.write(node);
        StringBuilder declarations = new StringBuilder();
        writer.inherited.forEach((name, uri) -> declarations.append(attribute(name, uri)));
        return writer.text.insert(writer.endOfDeclarations, declarations).toString();
    }

    static String escaped(String value) {
        return value.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\r", "&#x0d;");
    }

    private static String attribute(String name, String value) {
        return " " + name + "=\""
                + escaped(value).replace("\"", "&quot;").replace("\n", "&#10;").replace("\t", "&#9;") + "\"";
    }

    private void write(Node node) {
        switch (node.getNodeType()) {
            case Node.ELEMENT_NODE -> element(node);
            case Node.DOCUMENT_NODE -> {
                for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
                    write(child);
                    text.append('\n');
                }
            }
            case Node.CDATA_SECTION_NODE -> text.append("<![CDATA[" + node.getNodeValue() + "]]>");
            case Node.COMMENT_NODE -> text.append("<!--" + node.getNodeValue() + "-->");
            case Node.PROCESSING_INSTRUCTION_NODE ->
                text.append("<?" + (node.getNodeName() + " " + node.getNodeValue()).strip() + "?>");
            default -> text.append(escaped(node.getNodeValue()));
        }
    }

    private void element(Node element) {
        NamedNodeMap map = element.getAttributes();
        List<Node> attributes = IntStream.range(0, map.getLength())
                .mapToObj(map::item)
                .sorted(Comparator.comparing(each -> (Integer) each.getUserData(PLACE)))
                .toList();
        text.append('<').append(element.getNodeName());
        noteNamespace(element, element);
        attributes.stream()
                .filter(XmlText::isDeclaration)
                .forEach(each -> text.append(attribute(each.getNodeName(), each.getNodeValue())));
        if (element.isSameNode(top)) {
            endOfDeclarations = text.length();
        }
        for (Node each : attributes) {
            if (!isDeclaration(each)) {
                noteNamespace(each, element);
                text.append(attribute(each.getNodeName(), each.getNodeValue()));
            }
        }
        text.append(element.hasChildNodes() ? ">" : "/>");
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            write(child);
        }
        text.append(element.hasChildNodes() ? "</" + element.getNodeName() + ">" : "");
    }

    private static boolean isDeclaration(Node attribute) {
        return XMLConstants.XMLNS_ATTRIBUTE_NS_URI.equals(attribute.getNamespaceURI());
    }

    /** @param named an element, or one of its attributes */
    private void noteNamespace(Node named, Node element) {
        String uri = named.getNamespaceURI();
        if (uri == null || uri.equals(XMLConstants.XML_NS_URI)) {
            return;
        }
        String name = named.getPrefix() == null ? "xmlns" : "xmlns:" + named.getPrefix();
        for (Node at = element; !((Element) at).hasAttribute(name); at = Objects.requireNonNull(at.getParentNode())) {
            if (at.isSameNode(top)) {
                inherited.put(name, uri);
                return;
            }
        }
    }
}
