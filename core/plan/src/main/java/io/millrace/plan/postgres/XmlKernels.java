package io.millrace.plan.postgres;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.namespace.NamespaceContext;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathEvaluationResult;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** The type {@code xml}, which is stored as text. A document type is refused, so no value can name a file or expand entities. */
public final class XmlKernels {
    private static final Pattern DECLARATION = Pattern.compile("\\A<\\?xml\\s[^>]*\\?>\\n?");

    private XmlKernels() {}

    /** A document or a fragment, as PostgreSQL prints it. */
    static String content(String text) {
        String body = DECLARATION.matcher(text).replaceFirst("");
        var unused = parse("<content>" + body + "</content>", false, text);
        return body;
    }

    /** @param namespaces prefixes and their URIs in turn */
    public static List<String> xpath(String path, String document, List<@Nullable String> namespaces) {
        XPath evaluator = XPathFactory.newDefaultInstance().newXPath();
        evaluator.setNamespaceContext(new Prefixes(namespaces));
        Document parsed = parse(document, true, document);
        XPathEvaluationResult<?> result;
        try {
            result = evaluator.evaluateExpression(path, parsed);
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException("invalid XPath expression: '" + path + "'", e);
        }
        if (result.value() instanceof XPathNodes nodes) {
            numberAttributes(parsed, document);
            List<String> texts = new ArrayList<>();
            nodes.forEach(node -> texts.add(XmlText.of(node)));
            return texts;
        }
        return List.of(
                result.value() instanceof Double number
                        ? ConversionKernels.printValue(number, "float8", "")
                        : XmlText.escaped(result.value().toString()));
    }

    /** A document has the attributes of an element in alphabetical order, so their places come from a second look at its text. */
    private static void numberAttributes(Document parsed, String xml) {
        NodeList elements = parsed.getElementsByTagName("*");
        DefaultHandler numbering = new DefaultHandler() {
            private int next;

            @Override
            public void startElement(String uri, String localName, String name, Attributes attributes) {
                Element element = (Element) elements.item(next++);
                for (int i = 0; i < attributes.getLength(); i++) {
                    element.getAttributeNode(attributes.getQName(i)).setUserData(XmlText.PLACE, i, null);
                }
            }
        };
        try {
            // It has been parsed once, and so has no document type.
            SAXParserFactory.newDefaultInstance()
                    .newSAXParser()
                    .parse(new InputSource(new StringReader(xml)), numbering);
        } catch (SAXException | IOException | ParserConfigurationException e) {
            throw ConversionKernels.invalid("xml", xml);
        }
    }

    private static Document parse(String xml, boolean resolvesPrefixes, String written) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setNamespaceAware(resolvesPrefixes);
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            factory.setAttribute("jdk.xml.maxElementDepth", "256");
            DocumentBuilder builder = factory.newDocumentBuilder();
            builder.setErrorHandler(new DefaultHandler()); // the standard one prints
            return builder.parse(new InputSource(new StringReader(xml)));
        } catch (SAXException | IOException e) {
            throw ConversionKernels.invalid("xml", written);
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("The JDK's XML parser has these features", e);
        }
    }

    private static final class Prefixes implements NamespaceContext {
        private final Map<String, String> uris = new HashMap<>();

        Prefixes(List<@Nullable String> pairs) {
            uris.put(XMLConstants.XML_NS_PREFIX, XMLConstants.XML_NS_URI);
            for (int i = 0; i < pairs.size(); i += 2) {
                String prefix = pairs.get(i);
                String uri = i + 1 < pairs.size() ? pairs.get(i + 1) : null;
                if (prefix == null || uri == null) {
                    throw new IllegalArgumentException("each namespace needs a prefix and a URI");
                }
                uris.put(prefix, uri);
            }
        }

        @Override
        public @Nullable String getNamespaceURI(String prefix) {
            return uris.get(prefix);
        }

        @Override
        public @Nullable String getPrefix(String uri) {
            return null;
        }

        @Override
        public Iterator<String> getPrefixes(String uri) {
            return Collections.emptyIterator();
        }
    }
}
