import type { Progress } from '@tradewind/client/progress.ts';
import { drawTrial, type Trial } from '../play/trial.ts';
import { PlayerProcess } from './player-process.ts';
import { addReach } from './reach.ts';
import { Tally, type Sighting } from './tally.ts';

export interface SearchOptions {
  from: number;
  /** The search ends after so many systems, or at this time in epoch milliseconds. */
  systems: number;
  until: number;
  processes: number;
  /** A project with the package, to play under `serve` and not in the simulation. */
  installed: string | undefined;
  progress: Progress;
  onSighting(sighting: Sighting): void;
}

const SYSTEMS_A_PROCESS = 250;

/** Plays the systems of one seed after another. */
export async function search({
  from,
  systems,
  until,
  processes,
  installed,
  progress,
  onSighting,
}: SearchOptions): Promise<Tally> {
  const tally = new Tally();
  let next = from;
  const isOver = () => next >= from + systems || Date.now() >= until;
  async function playSome(): Promise<void> {
    using player = new PlayerProcess(installed);
    for (let played = 0; played < SYSTEMS_A_PROCESS && !isOver(); played += 1) {
      const trial = drawTrial(next++);
      const outcome = await player.ask('play', trial).catch((error: Error) => error);
      tally.add(trial, outcome instanceof Error ? toOutcome(trial, outcome) : outcome).forEach(onSighting);
      progress.show(`${tally.systems} systems, ${tally.sightings.size} faults`);
      if (outcome instanceof Error) return;
    }
    addReach(tally.reach, await player.ask('reach', null));
  }
  async function work(): Promise<void> {
    while (!isOver()) await playSome();
  }
  await Promise.all(Array.from({ length: Math.min(processes, systems) }, work));
  progress.end();
  return tally;
}

function toOutcome({ seed }: Trial, { message }: Error) {
  return {
    findings: [{ oracle: 'a-run-ends', part: `seed ${seed}`, detail: message }],
    counts: {},
    used: [],
    cpuMs: 0,
  };
}
