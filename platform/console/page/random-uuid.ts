/**
 * Gives the page `crypto.randomUUID`, which browsers have only over HTTPS and on localhost. A system's own pages make their
 * idempotency keys with it too.
 */
export function provideRandomUuid(): void {
  if (!Reflect.has(crypto, 'randomUUID')) crypto.randomUUID = createUuid;
}

/** Makes a UUID of version 4 (RFC 9562). */
function createUuid(): ReturnType<Crypto['randomUUID']> {
  const hex = (length: number) =>
    Array.from(crypto.getRandomValues(new Uint8Array(length)), (byte) => (byte % 16).toString(16)).join('');
  const variant = (8 + (Number.parseInt(hex(1), 16) % 4)).toString(16);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${variant}${hex(3)}-${hex(12)}`;
}
