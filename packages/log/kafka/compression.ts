import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { lz4Decompress, snappyDecompress } from '@platformatic/wasm-utils';

/**
 * The limit on a batch's decompressed size, far above our own batches, so that a small batch cannot exhaust the memory.
 */
const maxOutputLength = 256 * 1024 * 1024;

/** Decompression by codec number in a batch's attributes. */
const CODECS: Record<number, (data: Buffer) => Buffer> = {
  0: (data) => data,
  1: (data) => gunzipSync(data, { maxOutputLength }),
  2: unpackSnappy,
  3: lz4Decompress,
  4: (data) => zstdDecompressSync(data, { maxOutputLength }),
};
const CODEC_BITS = 0b111;

/** Decompresses the records of a batch, which their publisher or a broker may have compressed. */
export function decompress(attributes: number, data: Buffer): Buffer {
  const codec = CODECS[attributes & CODEC_BITS];
  if (!codec) throw new Error(`no codec has the number ${attributes & CODEC_BITS}`);
  return codec(data);
}

const XERIAL = Buffer.from('\x82SNAPPY\0', 'latin1');
/** The size of xerial's Snappy header: the magic bytes and two version numbers. */
const XERIAL_HEADER_BYTES = 16;

/**
 * Decompresses Snappy. Kafka's Java code uses xerial's framing, with a length before each block; other clients write it
 * plain.
 */
function unpackSnappy(data: Buffer): Buffer {
  if (!data.subarray(0, XERIAL.length).equals(XERIAL)) return snappyDecompress(data);
  const blocks: Buffer[] = [];
  for (let at = XERIAL_HEADER_BYTES; at < data.length;) {
    const end = at + 4 + data.readInt32BE(at);
    blocks.push(snappyDecompress(data.subarray(at + 4, end)));
    at = end;
  }
  return Buffer.concat(blocks);
}
