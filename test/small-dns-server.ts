import { createSocket } from 'node:dgram';
import { once } from 'node:events';

/** The fake DNS server's answer to a query: addresses (none for an empty answer), an error, or silence. */
export type DnsAnswer = string[] | 'NXDOMAIN' | 'SERVFAIL' | 'REFUSED' | 'silence';
/** The answers for one name. IPv6 addresses are written with all eight groups. */
export type DnsRecords = Record<'A' | 'AAAA', DnsAnswer>;

const HEADER_BYTES = 12;
const AAAA = 28;
const CODES = { SERVFAIL: 2, NXDOMAIN: 3, REFUSED: 5 };
/** The header flags of an authoritative response from a server that also resolves recursively. */
const FLAGS = 0x85_80;

/** Answers questions for addresses over UDP on 127.0.0.1, port 53. A name that the zone lacks gets NXDOMAIN. */
export async function serveDns(zone: ReadonlyMap<string, DnsRecords>): Promise<void> {
  const socket = createSocket('udp4', (query, { port, address }) => {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (let length = query.readUInt8(at); length > 0; at += length + 1, length = query.readUInt8(at))
      labels.push(query.toString('ascii', at + 1, at + 1 + length));
    const type = query.readUInt16BE(at + 1);
    const answer = zone.get(labels.join('.'))?.[type === AAAA ? 'AAAA' : 'A'] ?? 'NXDOMAIN';
    if (answer === 'silence') return;
    const [code, addresses] = Array.isArray(answer) ? [0, answer] : [CODES[answer], []];
    const header = words(query.readUInt16BE(0), FLAGS + code, 1, addresses.length, 0, 0);
    const question = query.subarray(HEADER_BYTES, at + 5);
    socket.send(Buffer.concat([header, question, ...addresses.map((each) => toRecord(type, each))]), port, address);
  });
  await once(socket.bind(53, '127.0.0.1'), 'listening');
  socket.unref();
}

function toRecord(type: number, address: string): Buffer {
  const data =
    type === AAAA
      ? words(...address.split(':').map((group) => parseInt(group, 16)))
      : Buffer.from(address.split('.').map(Number));
  // The record's name is a compression pointer to the name in the question. The class is IN, and the TTL is 0.
  return Buffer.concat([words(0xc0_00 + HEADER_BYTES, type, 1, 0, 0, data.length), data]);
}

function words(...values: number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}
