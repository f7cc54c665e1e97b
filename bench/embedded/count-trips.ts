import { createRequire } from 'node:module';
import type { ProgramCommand, ProgramMessage } from './measured-program.ts';

/** This module is loaded before a measured program, and counts its statements from the first time that it is asked. */
interface Client {
  prototype: { query(...parameters: unknown[]): unknown };
}

let trips: number | undefined;

process.on('message', (command: ProgramCommand) => {
  if (command !== 'count-trips') return;
  if (trips === undefined) loadedClients().forEach(countQueries);
  trips ??= 0;
  process.send?.({ type: 'trips', trips } satisfies ProgramMessage);
});

/** Finds every loaded copy of `pg`, since a peer or a release may have its own. */
function loadedClients(): Client[] {
  return Object.entries(createRequire(import.meta.url).cache)
    .filter(([file]) => file.endsWith('/pg/lib/client.js'))
    .map(([, module]) => module?.exports as Client);
}

function countQueries({ prototype }: Client): void {
  const { query } = prototype;
  prototype.query = function counted(...parameters) {
    trips = (trips ?? 0) + 1;
    return query.apply(this, parameters);
  };
}
