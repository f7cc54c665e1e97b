import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Releases } from '../parties.ts';
import type { RollbackChange } from './change.ts';
import { judgeMessages } from './messages.ts';
import { judgeParts } from './parts.ts';

export interface RollbackReport {
  /** `closes`: some change closes the way back once it is used. `unknown`: a record is too old to tell. */
  verdict: 'open' | 'closes' | 'unknown';
  /** The changes, those that close the way back first. */
  changes: RollbackChange[];
}

/** Judges whether the recorded release can run again after the declared one has. */
export function judgeRollback(services: readonly DeclaredService[], { current, recorded }: Releases): RollbackReport {
  const releases = services.flatMap((declared) => {
    const [before, after] = [recorded, current].map((all) => all.find(({ service }) => service === declared.name));
    return before && after ? [{ declared, before, after }] : [];
  });
  const added = services.filter((each) => !releases.some(({ declared }) => declared === each));
  const changes: RollbackChange[] = [
    ...releases.flatMap((release) => [...judgeMessages(release, [...current, ...recorded]), ...judgeParts(release)]),
    ...releases
      .filter(({ declared, before }) => declared.retention && !before.release?.retention)
      .map(({ declared: { name, retention } }) => ({
        subject: name,
        detail: `The service gets the retention ${retention}. A release without it would take expired data for lost, and is refused.`,
        closed: `once any data is older than ${retention}`,
        cure: "Release it with retention: '3650d' first, and shorten it in the next release.",
      })),
    ...added.map(({ name }) => ({
      subject: name,
      detail: 'The service is new. After a rollback, its data waits for the next rollout.',
    })),
  ];
  const closing = changes.filter(({ closed }) => closed !== undefined);
  const isUnrecorded = releases.some(({ before }) => !before.release);
  return {
    verdict: closing.length > 0 ? 'closes' : isUnrecorded ? 'unknown' : 'open',
    changes: [...closing, ...changes.filter((each) => !closing.includes(each))],
  };
}
