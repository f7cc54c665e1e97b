import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import { urlHost } from '../kubernetes/pods.ts';
import { USER_AGENT, type GrpcTarget } from './target.ts';

/** A message of gRPC begins with one byte for its compression and four for its length. */
const PREFIX_BYTES = 5;
/** The Protobuf tag of field 1 as a string, which is `service` in the health request. */
const SERVICE_FIELD = 0x0a;
/** The Protobuf encoding of a health response whose status is SERVING (field 1, value 1). */
const SERVING = Buffer.of(0x08, 0x01);

/**
 * Makes a gRPC probe: calls `grpc.health.v1.Health/Check` without TLS. Only SERVING is a success.
 * @param socket connected to the target
 * @throws saying what was wrong
 */
export async function askByGrpc(
  { host, port, service }: GrpcTarget,
  socket: Socket,
  signal: AbortSignal,
): Promise<void> {
  const session = connect(`http://${urlHost(host)}:${port}`, { createConnection: () => socket });
  // Session errors can be ignored here, because the call fails with the same error.
  session.on('error', () => undefined);
  try {
    const call = session.request({
      ':method': 'POST',
      ':path': '/grpc.health.v1.Health/Check',
      'content-type': 'application/grpc',
      'user-agent': USER_AGENT,
      te: 'trailers',
    });
    let status = 'none';
    let answer = Buffer.alloc(0);
    const noteStatus = (headers: IncomingHttpHeaders) => (status = String(headers['grpc-status'] ?? status));
    call.on('response', noteStatus).on('trailers', noteStatus);
    call.on('data', (chunk: Buffer) => (answer = Buffer.concat([answer, chunk]).subarray(0, PREFIX_BYTES + 2)));
    call.on('error', () => undefined).end(encodeRequest(service));
    await once(call, 'close', { signal });
    if (status !== '0') throw new Error(`it answered with the gRPC status ${status}`);
    if (!answer.subarray(PREFIX_BYTES).equals(SERVING)) throw new Error('it answered that it is not serving');
  } finally {
    session.destroy();
  }
}

function encodeRequest(service: string): Buffer {
  const name = Buffer.from(service);
  const message = Buffer.concat([Buffer.of(SERVICE_FIELD, ...encodeVarint(name.length)), name]);
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

function encodeVarint(value: number): number[] {
  return value < 0x80 ? [value] : [0x80 | (value & 0x7f), ...encodeVarint(value >>> 7)];
}
