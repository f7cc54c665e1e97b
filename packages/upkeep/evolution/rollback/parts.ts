import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { findPart, sagasOf, type PartRecord } from '../part-record.ts';
import type { RollbackChange } from './change.ts';
import type { Release } from './messages.ts';

/** Judges a rollback of a service's aggregates, views, ports, schedules and sagas. */
export function judgeParts(release: Release): RollbackChange[] {
  const { declared, before, after } = release;
  const deployed = before.release?.schedules;
  const changes = [
    ...(before.parts ? (after.parts ?? []) : []).flatMap((part) => judgePart(before.parts, part) ?? []),
    ...(after.release?.schedules ?? []).flatMap((name) =>
      deployed?.includes(name) === false ? [ofSchedule(name)] : [],
    ),
    ...sagasOf(declared).flatMap(({ definition }) => judgeSteps(release, definition)),
  ];
  return changes.map(({ subject, ...change }) => ({ subject: `${after.service}.${subject}`, ...change }));
}

function judgePart(deployed: PartRecord[] | undefined, part: PartRecord): RollbackChange | undefined {
  const { kind, name: subject } = part;
  const then = findPart(deployed, kind, subject);
  if (!then && kind === 'saga')
    return {
      subject,
      detail: 'The saga is new, and the deployed release does not start beside an open one.',
      closed: 'while such a saga is open',
      cure: 'Release the saga without its route first. One with startOn can only be taken back when none is open.',
    };
  if (!then) return { subject, detail: `The ${kind} is new. After a rollback, its data waits for the next rollout.` };
  if (then.kind !== 'view' || part.kind !== 'view' || then.version === part.version) return undefined;
  return {
    subject,
    detail: `The view has version ${part.version}. After a rollback, version ${then.version} catches up.`,
  };
}

function ofSchedule(subject: string): RollbackChange {
  return { subject, detail: 'The schedule is new. After a rollback it does not tick, and its due timers are logged.' };
}

function judgeSteps({ before, after }: Release, saga: SagaDefinition): RollbackChange[] {
  const [then, now] = [before, after].map(({ release }) => release?.sagas.find(({ name }) => name === saga.name));
  if (!then || !now) return [];
  const namesOf = (signatures: string[]) => new Set(signatures.map((each) => each.replace(/:.*/, '')));
  const unknown = namesOf(now.runs.filter((each) => !then.knows.includes(each)));
  const revived = namesOf(now.runs.filter((each) => !then.runs.includes(each)));
  const changed = new Set([...unknown, ...revived, ...namesOf(now.knows.filter((each) => !then.knows.includes(each)))]);
  // A new compensation is told with its step, if that is new too.
  const told = [...changed].filter((step) => !changed.has(saga.steps.get(step)?.undoes ?? ''));
  return told.map((step) => {
    const subject = saga.name;
    if (unknown.has(step)) return { subject, ...judgeUnknownStep(saga, step) };
    if (!revived.has(step)) return { subject, detail: `The step ${step} is known, but no saga gets it yet.` };
    return {
      subject,
      detail: `Sagas get the step ${step}. The deployed release knows it, but those before it may not.`,
    };
  });
}

function judgeUnknownStep({ plan, steps }: SagaDefinition, name: string): Omit<RollbackChange, 'subject'> {
  const stages = [...plan.steps, ...plan.afterwards];
  const { kind, undoes, within = name } = steps.get(name) ?? {};
  const findNeeding = (): [steps: string[], until: string] => {
    if (kind === 'child') return [stages.flat(), 'has ended'];
    if (undoes !== undefined || Object.hasOwn(plan.undo, name))
      return [plan.steps.flat(), 'is confirmed, or has undone it'];
    // A step that runs beside the new one does not keep that from being done.
    const own = stages.findIndex((stage) => stage.includes(within));
    return [[...stages.slice(0, Math.max(own, 0)).flat(), within], 'is past it'];
  };
  const [needing, until] = findNeeding();
  const wait = needing.find((each) => {
    const step = steps.get(each);
    return step?.kind === 'command' ? step.key !== undefined : step?.kind !== 'decision';
  });
  return {
    detail: `The step ${name} is new or changed. It is needed until the saga ${until}.`,
    closed:
      wait === undefined
        ? 'until then. That usually takes moments, and an old process waits for it while a new one still runs'
        : `while such a saga waits at ${wait}, or before it`,
    cure: `Release ${name} with retired: true first, and remove that option in the next release. Keep a step that it replaces in use until then.`,
  };
}
