/** Reads the types of Kafka's protocol from a buffer, one after another. @throws RangeError where it ends early */
export class ProtocolReader {
  readonly #data: Buffer;
  #at = 0;

  constructor(data: Buffer) {
    this.#data = data;
  }

  get remaining(): number {
    return this.#data.length - this.#at;
  }

  int8(): number {
    this.#at += 1;
    return this.#data.readInt8(this.#at - 1);
  }

  int16(): number {
    this.#at += 2;
    return this.#data.readInt16BE(this.#at - 2);
  }

  int32(): number {
    this.#at += 4;
    return this.#data.readInt32BE(this.#at - 4);
  }

  /** Reads a 64-bit integer as a number, which holds offsets and times exactly. */
  int64(): number {
    this.#at += 8;
    return this.#data.readInt32BE(this.#at - 8) * 2 ** 32 + this.#data.readUInt32BE(this.#at - 4);
  }

  /** Reads a variable-length integer in zigzag encoding. */
  varint(): number {
    const value = this.unsignedVarint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  unsignedVarint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#data.readUInt8(this.#at);
      this.#at += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  /** Reads a compact string of the protocol's flexible versions. Null is read as empty. */
  compactString(): string {
    return this.take(Math.max(0, this.unsignedVarint() - 1)).toString('utf8');
  }

  compactArray<Item>(read: () => Item): Item[] {
    return Array.from({ length: Math.max(0, this.unsignedVarint() - 1) }, read);
  }

  skipTaggedFields(): void {
    for (let left = this.unsignedVarint(); left > 0; left -= 1) {
      this.unsignedVarint(); // Skip the field's tag.
      this.take(this.unsignedVarint());
    }
  }

  string(): string {
    return this.take(this.int16()).toString('utf8');
  }

  bytes(length = this.int32()): Buffer | undefined {
    return length < 0 ? undefined : this.take(length);
  }

  skip(length: number): void {
    if (length > this.remaining) throw new RangeError(`${length} bytes are due, ${this.remaining} are left`);
    this.#at += length;
  }

  take(length: number): Buffer {
    this.skip(length);
    return this.#data.subarray(this.#at - length, this.#at);
  }

  array<Item>(read: () => Item): Item[] {
    return Array.from({ length: Math.max(0, this.int32()) }, read);
  }
}
