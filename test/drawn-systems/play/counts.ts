import { partsOf } from '../design/lookups.ts';
import type { Observed } from '../oracles/observed.ts';

/** Counts what a run has done, so that a search shows that its systems get work done, and how much of it is cancelled. */
export function countWork({ design, exchanges, facts, calls, readings, erasure }: Observed): Record<string, number> {
  const sagas = partsOf(design, 'saga').map(({ name }) => name);
  const outcomes = readings
    .filter(({ part, about, reply }) => sagas.includes(part) && about !== 'probe' && reply.status === 200)
    .map(({ reply }) => (JSON.parse(reply.text) as { outcome?: string }).outcome);
  return {
    requests: exchanges.length,
    events: facts.length,
    calls: calls.length,
    'confirmed sagas': outcomes.filter((outcome) => outcome === 'confirmed').length,
    'cancelled sagas': outcomes.filter((outcome) => outcome === 'cancelled').length,
    'waiting sagas': outcomes.filter((outcome) => outcome === undefined).length,
    releases: Number(design.release !== undefined),
    erasures: Number(erasure !== undefined),
  };
}
