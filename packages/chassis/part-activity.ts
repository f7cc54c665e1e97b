import type { Clock, PartKind } from './clock.ts';

export interface PartId {
  kind: PartKind;
  name: string;
}

/** A part stays awake for this long after its work. That is longer than the time between two looks for work. */
const AWAKE_MS = 1_500;

/** Knows when each part of a process has last had work. */
export class PartActivity {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #onWake: () => void;
  /** When each part was last stirred, for the kinds that are watched. Parts of other kinds are always awake. */
  #stirredAt = new Map<PartKind, Map<string, number>>();
  #allStirredAt = -Infinity;
  #isBlind = false;

  /** @param onWake is called when a part that has rested may be awake again */
  constructor(clock: Pick<Clock, 'elapsed'>, onWake: () => void) {
    this.#clock = clock;
    this.#onWake = onWake;
  }

  /** Lets the parts of these kinds rest from now on, and no others. */
  watch(kinds: PartKind[]): void {
    this.#stirredAt = new Map(kinds.map((kind) => [kind, new Map<string, number>()]));
    this.stirAll();
  }

  stir(part: PartId): void {
    const now = this.#clock.elapsed();
    const wasAwake = this.wasAwakeSince(part, now);
    this.#stirredAt.get(part.kind)?.set(part.name, now);
    if (!wasAwake) this.#onWake();
  }

  stirAll(): void {
    this.#allStirredAt = this.#clock.elapsed();
    this.#onWake();
  }

  /** While the looks for work fail, every part is awake and polls by itself. */
  setBlind(isBlind: boolean): void {
    if (isBlind === this.#isBlind) return;
    this.#isBlind = isBlind;
    this.stirAll();
  }

  /** Whether a part has been awake at this time or later. */
  wasAwakeSince({ kind, name }: PartId, time: number): boolean {
    const ofKind = this.#stirredAt.get(kind);
    if (!ofKind || this.#isBlind) return true;
    return Math.max(ofKind.get(name) ?? -Infinity, this.#allStirredAt) + AWAKE_MS >= time;
  }
}
