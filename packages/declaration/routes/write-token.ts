/** Names a write: the version that it gave a stream of a service. A view waits for it, so that a client reads its own write. */
export interface Write {
  service: string;
  stream: string;
  version: number;
}

/** The text that a client gets as `after`, and passes on to a view. It is safe in a URL. */
export function encodeWrite({ service, stream, version }: Write): string {
  return `${service}.${version}.${Buffer.from(stream).toString('base64url')}`;
}

/** @returns undefined if the text names no write */
export function decodeWrite(text: string): Write | undefined {
  const [, service, version, stream] = /^([a-z0-9-]{1,30})\.(\d{1,9})\.([\w-]{1,1400})$/.exec(text) ?? [];
  if (!service || !stream) return undefined;
  return { service, stream: Buffer.from(stream, 'base64url').toString(), version: Number(version) };
}
