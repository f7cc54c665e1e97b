import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';

// A browser cannot set `Authorization` on a WebSocket. It offers the subprotocol `bearer.TOKEN`, or adds `?access_token=TOKEN`.

const [PROTOCOL, PARAMETER] = ['bearer.', 'access_token='];
const PROTOCOLS = 'sec-websocket-protocol';

/** Returns a handshake that has its token in `Authorization` too. Any other request stays as it is. */
export function withBearer(raw: RawRequest): RawRequest {
  if (!raw.opensWebSocket) return raw;
  const token =
    findProtocol(raw)?.slice(PROTOCOL.length) ??
    parametersOf(raw)
      .find((each) => each.startsWith(PARAMETER))
      ?.slice(PARAMETER.length);
  return token ? { ...raw, headers: { authorization: `Bearer ${token}`, ...raw.headers } } : raw;
}

/** Returns a handshake that has the token of its `Authorization` nowhere else. */
export function withoutCopies(raw: RawRequest): RawRequest {
  const token = raw.headers['authorization']?.split(/ +/)[1];
  const protocols = protocolsOf(raw)
    .filter((each) => each !== PROTOCOL + token)
    .join(', ');
  const query = parametersOf(raw)
    .filter((each) => each !== PARAMETER + token)
    .join('&');
  const others = Object.fromEntries(Object.entries(raw.headers).filter(([name]) => name !== PROTOCOLS));
  const headers = protocols ? { ...others, [PROTOCOLS]: protocols } : others;
  return { ...raw, headers, path: splitTarget(raw.path).path + (query && `?${query}`) };
}

/** A browser gives up unless one of its subprotocols is chosen. So the token's is, if the program has got no other to choose. */
export function withChosenProtocol(raw: RawRequest, headers: Record<string, string>): Record<string, string> {
  const offered = findProtocol(raw);
  return offered && protocolsOf(raw).length === 1 ? { [PROTOCOLS]: offered, ...headers } : headers;
}

function findProtocol(raw: RawRequest): string | undefined {
  return protocolsOf(raw).find((each) => each.startsWith(PROTOCOL));
}

function protocolsOf({ headers }: RawRequest): string[] {
  return headers[PROTOCOLS]?.split(',').map((each) => each.trim()) ?? [];
}

function parametersOf({ path }: RawRequest): string[] {
  return splitTarget(path).query.split('&');
}
