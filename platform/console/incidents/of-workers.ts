import { isFailing } from '@tradewind/core/workers/failing.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { Incident } from './incident.ts';
import type { Observation } from './observation.ts';
import { ageOf, counted, firstLineOf, serviceOf } from './words.ts';

/** Finds the workers that are paused, hang or fail, those whose provider is down, and the queues with dead letters. */
export function findWorkerIncidents(observed: Observation, now: number): Incident[] {
  const { heldWorkers = [], backlogs = [], overdue = [], queues = [] } = observed;
  return [
    ...heldWorkers.map((each) => ofHeld(each, now)),
    ...[...Map.groupBy(overdue, ({ worker }) => worker)].map(([worker, all]) =>
      ofHanging(
        worker,
        all.reduce((sum, { calls }) => sum + calls, 0),
      ),
    ),
    ...backlogs.filter((each) => isFailing(each, now)).map((each) => ofFailing(each, now)),
    ...queues.flatMap(({ queue, dead }) => (dead ? ofDeadLetters(queue, dead) : [])),
  ];
}

function aboutWorker(worker: string, advice: string) {
  return {
    subject: worker,
    services: [serviceOf(worker)],
    holdsUp: [],
    cure: { advice, title: 'Open the worker', page: { path: ['_workers', worker] } },
  };
}

function ofHeld(report: WorkerReport, now: number): Incident {
  const { worker, status, since = '', by = '', reason, until, waiting, lastError } = report;
  const facts = {
    error: lastError && firstLineOf(lastError),
    holdsUp: waiting ? [{ text: counted(waiting.commands, 'command') }] : [],
  };
  if (status === 'paused') {
    const about = aboutWorker(worker, 'Resume it once the reason for the pause is gone');
    return {
      kind: 'worker-paused',
      ...about,
      ...facts,
      cause: `The worker ${worker} was paused by ${describePrincipal(by)} ${ageOf(since, now)} ago${reason ? `: ${reason}` : ''}`,
      cure: { ...about.cure, command: `workers resume ${worker}` },
    };
  }
  if (status === 'held')
    return {
      kind: 'provider-busy',
      ...aboutWorker(worker, 'The commands go on by themselves after that'),
      ...facts,
      cause: `The provider of ${worker} has asked for no calls until ${until}`,
    };
  return {
    kind: 'provider-down',
    ...aboutWorker(worker, 'The commands go on by themselves when the provider is back'),
    ...facts,
    cause: `The provider of ${worker} has been down for ${ageOf(since, now)}, and gets only probes`,
  };
}

function ofHanging(worker: string, calls: number): Incident {
  return {
    kind: 'worker-hangs',
    ...aboutWorker(worker, "Restart its process, and pass the call's signal on in its code"),
    cause: `The worker ${worker} hangs: ${counted(calls, 'call')} ${calls === 1 ? 'is' : 'are'} overdue`,
  };
}

function ofFailing({ worker, waiting, lastError }: WorkerReport, now: number): Incident {
  const count = waiting?.for.retry ?? 0;
  const behind = waiting?.for.earlier;
  return {
    kind: 'worker-failing',
    ...aboutWorker(worker, 'Correct the cause, and the next attempt goes through'),
    cause: `${counted(count, 'command')} of ${worker} ${count === 1 ? 'keeps' : 'keep'} failing, for up to ${ageOf(waiting?.since ?? '', now)}`,
    error: lastError && firstLineOf(lastError),
    holdsUp: behind ? [{ text: counted(behind, 'later command') }] : [],
  };
}

function ofDeadLetters(queue: string, dead: number): Incident {
  return {
    kind: 'dead-letters',
    subject: queue,
    services: [serviceOf(queue)],
    cause: `${queue} has ${counted(dead, 'dead letter')}`,
    holdsUp: [],
    cure: {
      advice: 'Correct the cause and redrive, or archive',
      title: 'Open the dead letters',
      page: { path: ['dead-letters'], query: { queue } },
      command: `dead-letters list --queue ${queue}`,
    },
  };
}
