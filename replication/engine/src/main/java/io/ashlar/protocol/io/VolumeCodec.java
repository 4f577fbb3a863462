package io.ashlar.protocol.io;

import io.ashlar.block.PayloadPool;
import io.ashlar.codec.BlockCipher;
import io.ashlar.codec.BlockDecoder;
import io.ashlar.codec.BlockEncoder;
import io.ashlar.model.Compression;
import io.ashlar.protocol.state.RecordClient;

/**
 * A volume's block encoder and decoder. The encoder follows the compression setting in the record;
 * the cipher is fixed per coordinator instance (I20). Loop thread only.
 */
public final class VolumeCodec {

  private final RecordClient record;
  private final PayloadPool pool;
  private final BlockCipher cipher;
  private final BlockDecoder decoder;
  private BlockEncoder encoder;
  private Compression compression;

  /**
   * @param cipher null if the volume is not encrypted, or for maintenance
   * @param servesFrontEnd false for maintenance, which only copies stored bytes
   */
  public VolumeCodec(
      RecordClient record, PayloadPool pool, BlockCipher cipher, boolean servesFrontEnd) {
    this.record = record;
    this.pool = pool;
    this.cipher = cipher;
    this.decoder = servesFrontEnd ? new BlockDecoder(pool, cipher) : BlockDecoder.ofCopies(pool);
  }

  BlockEncoder encoder() {
    Compression wanted = record.current().compression();
    if (wanted != compression) {
      encoder = new BlockEncoder(wanted, pool, cipher);
      compression = wanted;
    }
    return encoder;
  }

  BlockDecoder decoder() {
    return decoder;
  }
}
