package io.cusinart.spring.internal;

import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.PackageVersion;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import java.io.IOException;

/**
 * A factory whose parsers of byte arrays also work with {@code jackson-core} 2.18 and 2.19. An
 * application chooses the version of that library, but not of the CBOR module, which is part of the
 * starter's jar. Thread-safe.
 */
public final class PortableCborFactory extends CBORFactory {
  private static final long serialVersionUID = 1L;

  /** {@link CBORParser#close} reads a constant that came with this minor version. */
  private static final int FIRST_WITH_CONSTANT = 20;

  /** Called by name from {@link io.cusinart.core.records.libraries.CborFactories}. */
  public PortableCborFactory() {}

  @Override
  protected CBORParser _createParser(byte[] data, int offset, int length, IOContext context)
      throws IOException {
    if (PackageVersion.VERSION.getMinorVersion() >= FIRST_WITH_CONSTANT) {
      return super._createParser(data, offset, length, context);
    }
    var names = _byteSymbolCanonicalizer.makeChildOrPlaceholder(_factoryFeatures);
    return new CBORParser(
        context,
        _parserFeatures,
        _formatParserFeatures,
        _objectCodec,
        names,
        null,
        data,
        offset,
        offset + length,
        false) {
      @Override
      public void close() throws IOException {
        if (!_closed) {
          _closed = true;
          names.release();
          _releaseBuffers();
          context.close();
        }
      }
    };
  }
}
