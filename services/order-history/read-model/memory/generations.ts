import { storeErrors } from '@tradewind/event-store/port.ts';
import { neverRebuilt } from '@tradewind/views/rebuild/state.ts';
import type { RebuildState } from '../comparison.ts';
import { createComparison, MAX_EXAMPLES, type Comparison, type GenerationTotals } from '../comparison.ts';
import { rebuildErrors } from '@tradewind/views/rebuild/errors.ts';
import type { Generations, GenerationSize, StoredRebuildState, CandidateBuild } from '../generations.ts';
import type { Position } from '../projection.ts';
import { MemoryProjection } from './projection.ts';

/**
 * The most catch-up attempts of a switch. An attempt fails if a live consumer writes while the candidate catches up.
 */
const MAX_ATTEMPTS = 20;

interface BuildLease {
  holder: object;
}

/** The in-memory generations and rebuild state, which survive a simulated crash. A claim ends with its holder. */
export class DurableReadModel {
  live = new MemoryProjection();
  candidate: MemoryProjection | undefined;
  retired: MemoryProjection | undefined;
  kept: StoredRebuildState = { revision: 0, state: neverRebuilt };
  builder: BuildLease | undefined;

  /** Ends the builder's claim, as if its connection had broken. */
  endClaim(): void {
    this.builder = undefined;
  }
}

/**
 * Creates the in-memory generations.
 * @param holder identifies a process: its claim is released when it closes.
 */
export function memoryGenerations(durable: DurableReadModel, holder: object): Generations {
  return {
    loadState: () => Promise.resolve(durable.kept),
    saveState(state, revision) {
      if (durable.kept.revision !== revision) return Promise.resolve(false);
      saveState(durable, state);
      return Promise.resolve(true);
    },
    list: () =>
      Promise.resolve([
        toSize('live', durable.live),
        ...toSizes('candidate', durable.candidate),
        ...toSizes('retired', durable.retired),
      ]),
    dropRetired() {
      durable.retired = undefined;
      return Promise.resolve();
    },
    clear() {
      Object.assign(durable, { live: new MemoryProjection(), candidate: undefined, retired: undefined });
      saveState(durable, neverRebuilt);
      return Promise.resolve();
    },
    claim() {
      if (durable.builder) return Promise.resolve(undefined);
      durable.builder = { holder };
      return Promise.resolve(createCandidateBuild(durable, durable.builder));
    },
  };
}

function createCandidateBuild(durable: DurableReadModel, builder: BuildLease): CandidateBuild {
  const own = (): DurableReadModel => {
    if (durable.builder !== builder) throw storeErrors.error('store-unavailable', 'the right to build is lost');
    return durable;
  };
  const candidate = (): MemoryProjection => {
    const there = own().candidate;
    if (!there) throw storeErrors.error('store-unavailable', 'the candidate is gone');
    return there;
  };
  return {
    position: async (topic, partition) => candidate().position(topic, partition),
    projectedStreams: async (strands) => candidate().projectedStreams(strands),
    apply: async (changes, advance) => candidate().apply(changes, advance),
    prepare: async () => prepare(own()),
    positions: async () => ({ candidate: candidate().listPositions(), live: durable.live.listPositions() }),
    compare: () => Promise.resolve(),
    async switchOver(catchUp, judge) {
      for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
        const {
          live,
          live: { applyCount },
        } = durable;
        await catchUp(live.listPositions());
        if (live.applyCount === applyCount && haveSamePositions(candidate(), live))
          return compareAndSwitch(durable, candidate(), judge);
      }
      return undefined;
    },
    async discard(ended) {
      own().candidate = undefined;
      saveState(durable, ended(durable.kept.state));
    },
    release() {
      if (durable.builder === builder) durable.endClaim();
      return Promise.resolve();
    },
  };
}

function saveState(durable: DurableReadModel, state: RebuildState): void {
  durable.kept = { revision: durable.kept.revision + 1, state };
}

function prepare(durable: DurableReadModel): void {
  const { state } = durable.kept;
  if (state.from === 'retired') {
    if (!durable.retired) throw rebuildErrors.error('nothing-retired');
    durable.candidate = durable.retired;
    durable.retired = undefined;
  }
  if (state.from === 'scratch') durable.candidate = new MemoryProjection();
  durable.candidate ??= new MemoryProjection();
  if (state.from !== 'candidate') saveState(durable, { ...state, from: 'candidate' });
}

function haveSamePositions(candidate: MemoryProjection, live: MemoryProjection): boolean {
  return JSON.stringify(candidate.listPositions()) === JSON.stringify(live.listPositions());
}

function compareAndSwitch(
  durable: DurableReadModel,
  candidate: MemoryProjection,
  judge: (is: RebuildState, comparison: Comparison) => RebuildState,
): RebuildState {
  const state = judge(durable.kept.state, compareGenerations(durable.live, candidate));
  if (state.state === 'done') {
    durable.retired = durable.live;
    durable.live = candidate;
    durable.candidate = undefined;
  }
  saveState(durable, state);
  return state;
}

function compareGenerations(live: MemoryProjection, candidate: MemoryProjection): Comparison {
  const [was, shall] = [live.contents(), candidate.contents()];
  const different = [...new Set([...was.keys(), ...shall.keys()])].filter((id) => was.get(id) !== shall.get(id)).sort();
  return createComparison({
    live: toTotals(live, was),
    candidate: toTotals(candidate, shall),
    differing: different.length,
    examples: different.slice(0, MAX_EXAMPLES),
  });
}

function toTotals(generation: MemoryProjection, contents: Map<string, string>): GenerationTotals {
  let digest = 0n;
  for (const [id, content] of contents) digest ^= hash(`${id} ${content}`);
  return { counts: generation.counts(), entries: generation.entries(), digest: digest.toString(16).padStart(16, '0') };
}

/** Hashes a string with 64-bit FNV-1a, computed in two halves. */
function hash(text: string): bigint {
  let [high, low] = [0xcbf29ce4, 0x84222325];
  for (let at = 0; at < text.length; at += 1) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x01000193);
    high = Math.imul(high ^ low, 0x01000193);
  }
  return (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
}

function toSizes(name: GenerationSize['name'], generation: MemoryProjection | undefined): GenerationSize[] {
  return generation ? [toSize(name, generation)] : [];
}

function toSize(name: GenerationSize['name'], generation: MemoryProjection): GenerationSize {
  const records = generation.listPositions().reduce((all: number, { next }: Position) => all + next, 0);
  return { name, orders: Object.values(generation.counts().orders).reduce((all, count) => all + count, 0), records };
}
