package io.cusinart.core.transport;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import net.jpountz.lz4.LZ4Exception;

/**
 * An algorithm that compresses the bodies of frames. Thread-safe.
 *
 * <p>The sender chooses it for each frame, which carries its number; every node can decompress all
 * of them. The declared length is limited before anything is allocated for it, and decompression
 * never writes more than that. All buffers must be direct.
 */
public enum CompressionStrategy {
  /** No compression. */
  NONE(0) {
    @Override
    int maxCompressedBytes(int bytes) {
      return bytes;
    }

    @Override
    int compress(ByteBuffer body, ByteBuffer target) {
      throw new IllegalStateException("an uncompressed body is not copied");
    }

    @Override
    int decompress(ByteBuffer body, ByteBuffer target) {
      throw new ProtocolFailure("a compressed frame whose compression is none");
    }
  },

  /** Fast, about 1 ns per byte; worthwhile on any network except loopback. */
  LZ4(1) {
    @Override
    int maxCompressedBytes(int bytes) {
      return Lz4Library.factory().fastCompressor().maxCompressedLength(bytes);
    }

    @Override
    int compress(ByteBuffer body, ByteBuffer target) {
      int before = target.position();
      Lz4Library.factory().fastCompressor().compress(body, target);
      return target.position() - before;
    }

    @Override
    int decompress(ByteBuffer body, ByteBuffer target) {
      try {
        int before = target.position();
        Lz4Library.factory().safeDecompressor().decompress(body, target);
        return target.position() - before;
      } catch (LZ4Exception broken) {
        throw new ProtocolFailure("a frame that is not lz4: " + broken.getMessage());
      }
    }
  },

  /** Better compression; worthwhile where the network is the bottleneck. */
  ZSTD(2) {
    private static final int LEVEL = 1;

    @Override
    int maxCompressedBytes(int bytes) {
      return (int) Zstd.compressBound(bytes);
    }

    @Override
    int compress(ByteBuffer body, ByteBuffer target) {
      return Zstd.compress(target, body, LEVEL);
    }

    @Override
    int decompress(ByteBuffer body, ByteBuffer target) {
      try {
        return Zstd.decompress(target, body);
      } catch (ZstdException broken) {
        throw new ProtocolFailure("a frame that is not zstd: " + broken.getMessage());
      } catch (LinkageError missing) {
        throw new ProtocolFailure(
            "a frame compressed with zstd, whose library cannot be loaded; start Java with"
                + " -Djava.io.tmpdir=DIRECTORY, one on a file system that is not mounted noexec");
      }
    }
  };

  private static final List<CompressionStrategy> BY_NUMBER = List.of(NONE, LZ4, ZSTD);

  private final int number;

  CompressionStrategy(int number) {
    this.number = number;
  }

  /** Returns the number of this strategy in frames, which is never reused. */
  int number() {
    return number;
  }

  /** Returns the strategy with this number. */
  static CompressionStrategy of(int number) {
    if (number >= BY_NUMBER.size()) {
      throw new ProtocolFailure(
          "compression %d, which this version does not know".formatted(number));
    }
    return BY_NUMBER.get(number);
  }

  /** Returns the maximum compressed size of a body of this size. */
  abstract int maxCompressedBytes(int bytes);

  /** Compresses the body into {@code target} and returns the compressed size. */
  abstract int compress(ByteBuffer body, ByteBuffer target);

  /**
   * Decompresses the body into {@code target}, never beyond its limit, and returns the original
   * size.
   *
   * @throws ProtocolFailure if the body is corrupt or does not fit
   */
  abstract int decompress(ByteBuffer body, ByteBuffer target);

  /** Appends the compressed {@code body} to {@code target}. */
  final void append(ByteBuf body, ByteBuf target) {
    int most = maxCompressedBytes(body.readableBytes());
    target.ensureWritable(most);
    int bytes = compress(body.nioBuffer(), target.nioBuffer(target.writerIndex(), most));
    target.writerIndex(target.writerIndex() + bytes);
  }

  /**
   * Decompresses {@code body} into {@code target}, whose free space is exactly the declared length.
   *
   * @throws ProtocolFailure if the original has another length
   */
  final void restore(ByteBuf body, ByteBuf target) {
    int declared = target.writableBytes();
    int bytes = decompress(body.nioBuffer(), target.nioBuffer(target.writerIndex(), declared));
    if (bytes != declared) {
      throw new ProtocolFailure(
          "a body of %d bytes where %d were declared".formatted(bytes, declared));
    }
    target.writerIndex(target.writerIndex() + bytes);
  }
}
