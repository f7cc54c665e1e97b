import { EventEmitter, once } from 'node:events';
import { parseAddresses } from '@tradewind/balancer/discovery/address.ts';
import { Discovery, type DiscoveryOptions } from '@tradewind/balancer/discovery/discovery.ts';
import { createLook } from '@tradewind/balancer/system/look.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { serveDns, type DnsRecords } from './small-dns-server.ts';

// A test program for a container whose DNS resolver is 127.0.0.1. It takes scenes as JSON, each a sequence of DNS
// records. For each step of a scene, it prints the origins that service discovery has after its next lookup.

export interface Scene {
  /** The host name, as a setting would give it. */
  host: string;
  /** The records by name, at each step. */
  steps: Record<string, DnsRecords>[];
}

const zone = new Map<string, DnsRecords>();

async function play({ host, steps }: Scene): Promise<string[][]> {
  const lookups = new EventEmitter();
  const real = createLook();
  const look: DiscoveryOptions['look'] = (address) =>
    real(address).finally(() => setImmediate(() => lookups.emit('ended')));
  let discovery: Discovery | undefined;
  const found: string[][] = [];
  for (const step of steps) {
    for (const [name, records] of Object.entries(step)) zone.set(name, records);
    const logger = systemLogger({ level: 'silent' });
    discovery ??= new Discovery(parseAddresses(`dns+http://${host}:8080`), { look, clock, logger });
    await once(lookups, 'ended');
    found.push(discovery.endpoints.map(({ origin }) => origin));
  }
  discovery?.close();
  return found;
}

await serveDns(zone);
console.log(JSON.stringify(await Promise.all((JSON.parse(process.argv[2] ?? '') as Scene[]).map(play))));
