import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { openLocalIssuer, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { installRelease, isInHistory } from '../../compat/checkout.ts';
import { releases } from '../../compat/releases.ts';
import { withBed } from '../../test/bed/bed.ts';
import { startEnvoy } from './proxies/envoy.ts';
import { startGateway } from './proxies/gateway.ts';
import { startHaproxy } from './proxies/haproxy.ts';
import type { StartProxy } from './proxies/proxy.ts';

export const OURS = 'Tradewind';
export type Sides = Map<string, StartProxy>;

/** Returns the gateway, and those of its peers that are installed. */
export function findSides(say: (line: string) => void): Sides {
  const sides: Sides = new Map([[OURS, startGateway]]);
  const peers = { HAProxy: ['haproxy', '-v', startHaproxy], Envoy: ['envoy', '--version', startEnvoy] } as const;
  for (const [name, [command, flag, start]] of Object.entries(peers))
    if (spawnSync(command, [flag]).status === 0) sides.set(name, start);
    else say(`  ${name} is not installed, and left out`);
  return sides;
}

/** Finds the gateway of the newest release, in a checkout of its own, if this copy has its commit. */
export async function findReleasedGateway(say: (line: string) => void): Promise<Sides> {
  const release = releases.at(-1);
  if (!release || !isInHistory(release)) {
    say('  This copy does not have the commit of the newest release, whose gateway is left out');
    return new Map();
  }
  const root = await installRelease(release);
  return new Map([[`${OURS} ${release.version} (${release.commit})`, (options) => startGateway({ ...options, root })]]);
}

export interface Scratch {
  folder: string;
  /** The issuer of the tokens that the gateway accepts. */
  issuer: LocalIssuer;
}

/** Runs `use` with a temporary folder that holds the issuer's keys. */
export function withScratch<T>(use: (scratch: Scratch) => Promise<T>): Promise<T> {
  return withBed('balancing', async ({ folder }) => {
    const issuer = await openLocalIssuer({ folder, issuer: 'bench', audience: 'tradewind', clock });
    writeFileSync(path.join(folder, 'keys.json'), JSON.stringify(issuer.jwks));
    return use({ folder, issuer });
  });
}
