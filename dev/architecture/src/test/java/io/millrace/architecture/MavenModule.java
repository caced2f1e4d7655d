package io.millrace.architecture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * A module of the build, as its pom declares it.
 *
 * @param folder relative to the root of the checkout, such as {@code connect/format/avro}
 * @param dependencies artifact ids, without those in test scope
 */
record MavenModule(String folder, String artifactId, List<String> dependencies, List<String> testDependencies) {
    static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();

    static final List<MavenModule> ALL = select(ROOT.resolve("pom.xml"), "/project/modules/module").stream()
            .map(MavenModule::read)
            .toList();

    private static MavenModule read(String folder) {
        Path pom = ROOT.resolve(folder).resolve("pom.xml");
        return new MavenModule(
                folder,
                select(pom, "/project/artifactId").get(0),
                select(pom, "/project/dependencies/dependency[not(scope = 'test')]/artifactId"),
                select(pom, "/project/dependencies/dependency[scope = 'test']/artifactId"));
    }

    /** The top-level folder. */
    String layer() {
        return folder.split("/", -1)[0];
    }

    /** Whether users get it, as opposed to the modules for tests and packaging. */
    boolean isProduct() {
        return !layer().equals("dev");
    }

    Path path() {
        return ROOT.resolve(folder);
    }

    static List<String> select(Path pom, String xpath) {
        try {
            NodeList nodes = (NodeList) XPathFactory.newDefaultInstance()
                    .newXPath()
                    .evaluate(
                            xpath,
                            DocumentBuilderFactory.newDefaultInstance()
                                    .newDocumentBuilder()
                                    .parse(pom.toFile()),
                            XPathConstants.NODESET);
            return IntStream.range(0, nodes.getLength())
                    .mapToObj(i -> nodes.item(i).getTextContent())
                    .toList();
        } catch (IOException | SAXException | ParserConfigurationException | XPathExpressionException e) {
            throw new IllegalStateException("Cannot read " + pom, e);
        }
    }
}
