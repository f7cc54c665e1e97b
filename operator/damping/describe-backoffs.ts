import type { Reading } from '../plan/plan.ts';
import type { DampedPlan } from './damped-plan.ts';
import type { Trial } from './scale-up-trial.ts';

/** One thing that the operator does differently because of an earlier change, in the words of a condition. */
interface Note {
  reason: 'ScaleUpDidNotHelp' | 'ScaleUpWasNeedless' | 'ScaleDownWasUndone';
  message: string;
}

/** Describes the backoffs that are in force. The one that an operator of the cluster most needs to know comes first. */
export function describeBackoffs({ backoffs, longerWaitMs }: DampedPlan, readings: readonly Reading[]): Note[] {
  const notes = backoffs.signals
    .flatMap(({ trial }, index) => describeTrial(trial, readings[index]?.signal ?? ''))
    .sort((a, b) => a.reason.localeCompare(b.reason));
  if (longerWaitMs === undefined) return notes;
  const message = `A scale-down was soon undone, so the next one waits ${seconds(longerWaitMs)}.`;
  return [...notes, { reason: 'ScaleDownWasUndone', message }];
}

export function joinMessages(notes: readonly { message: string }[]): string | undefined {
  return notes.map(({ message }) => message).join(' ') || undefined;
}

function describeTrial(trial: Trial, signal: string): Note[] {
  if (trial.state === 'cautious') {
    const next = `The next one waits until the demand has lasted ${seconds(trial.delayMs)}.`;
    return trial.because === 'needless'
      ? [
          {
            reason: 'ScaleUpWasNeedless',
            message: `The last scale-up for ${signal} was not needed any more when its pod was ready. ${next}`,
          },
        ]
      : [
          {
            reason: 'ScaleUpDidNotHelp',
            message: `The last scale-up for ${signal} did not raise its throughput. ${next}`,
          },
        ];
  }
  if (trial.state !== 'futile') return [];
  const { from, to, before, after } = trial;
  const message =
    `${signal} adds no replica for now: ${to} replicas handled ${rounded(after)} a second, and ${from} had handled ` +
    `${rounded(before)}. Look for another limit, such as a full node, a slow database or one busy partition.`;
  return [{ reason: 'ScaleUpDidNotHelp', message }];
}

const seconds = (ms: number) => `${Math.ceil(ms / 1_000)} s`;
const rounded = (rate: number) => Number(rate.toPrecision(3));
