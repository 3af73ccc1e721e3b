package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.MissingResourceException;
import java.util.Optional;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * The XML of a request: a root with texts and with items, each of which has texts. Immutable.
 *
 * @param fields the texts directly below the root
 */
record XmlRequest(Map<String, String> fields, List<Map<String, String>> items) {

  private static final int MAX_FIELDS = 16;

  /** Parses a document with 1 to {@code maxItems} items. A DTD is an error. */
  static XmlRequest parse(byte[] document, String root, String item, int maxItems) {
    var fields = new HashMap<String, String>();
    var items = new ArrayList<Map<String, String>>();
    try {
      XMLStreamReader reader = openAtRoot(document);
      reader.require(XMLStreamConstants.START_ELEMENT, null, root);
      while (items.size() <= maxItems && reader.nextTag() == XMLStreamConstants.START_ELEMENT) {
        if (reader.getLocalName().equals(item)) {
          items.add(readItem(reader));
        } else {
          readField(reader, fields);
        }
      }
      skipRest(reader);
    } catch (XMLStreamException | RuntimeFailure.Invalid failed) {
      throw malformed(
          "the body is not a valid %s: %s".formatted(root, S3Exception.shown(failed.toString())));
    }
    if (items.isEmpty() || items.size() > maxItems) {
      throw malformed("%s must have 1 to %s elements %s".formatted(root, maxItems, item));
    }
    return new XmlRequest(fields, items);
  }

  /** Returns the name of the root element; empty if the document is not well-formed. */
  static Optional<String> findRoot(byte[] document) {
    try {
      XMLStreamReader reader = openAtRoot(document);
      String root = reader.getLocalName();
      skipRest(reader);
      return Optional.of(root);
    } catch (XMLStreamException | RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  private static XMLStreamReader openAtRoot(byte[] document) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    // The JDK counts each &quot; and &amp; against these limits; the size of the body is limited.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    // Decoded here, since the parser would also print an encoding error to the console.
    String text = TextDecoder.decode("it", document, UTF_8);
    XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(text));
    try {
      reader.nextTag();
    } catch (MissingResourceException failed) {
      // The JDK has no text for some of the errors that it finds while it skips a DTD.
      throw new XMLStreamException("a DTD is not allowed", failed);
    }
    return reader;
  }

  /** Lets the parser check that nothing follows the root element. */
  private static void skipRest(XMLStreamReader reader) throws XMLStreamException {
    while (reader.hasNext()) {
      reader.next();
    }
  }

  private static Map<String, String> readItem(XMLStreamReader reader) throws XMLStreamException {
    var fields = new HashMap<String, String>();
    while (reader.nextTag() == XMLStreamConstants.START_ELEMENT) {
      readField(reader, fields);
    }
    return fields;
  }

  private static void readField(XMLStreamReader reader, Map<String, String> fields)
      throws XMLStreamException {
    String name = reader.getLocalName();
    if (fields.put(name, reader.getElementText()) != null) {
      throw malformed("an element has %s twice".formatted(S3Exception.shown(name)));
    }
    if (fields.size() > MAX_FIELDS) {
      throw malformed("an element has more than %s different children".formatted(MAX_FIELDS));
    }
  }

  static S3Exception malformed(String message) {
    return new S3Exception(400, "MalformedXML", message);
  }
}
