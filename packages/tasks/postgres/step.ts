import { decodeTask } from '../message.ts';
import type { Task } from '../port.ts';
import { attemptsOf } from '../settlement.ts';
import type { ClaimedDelivery } from './consumed-queue.ts';
import type { Queryable } from './database.ts';
import { publicationParameters, type Publication } from './publication.ts';
import type { ConsumerSession } from './session.ts';
import { settlementParameters, type PendingSettlement } from './settlements.ts';
import type { StoredQueue } from './topology-cache.ts';

const STEP = { name: 'tasks-step', text: 'select * from tasks.step($1, $2, $3, $4, $5, $6, $7, $8)' };
const STEP_AND_PUBLISH = {
  name: 'tasks-step-and-publish',
  text: 'select * from tasks.step_and_publish($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)',
};

/** Asks for up to `slots` messages of a queue whose ids are above `floor`. */
export interface QueueFetch {
  name: string;
  queue: StoredQueue;
  slots: number;
  floor: number;
}

/** The work that a consumer session does in one statement and one commit. */
interface Step {
  session: ConsumerSession;
  settled: PendingSettlement[];
  fetches: QueueFetch[];
  publication: Publication | undefined;
}

interface Row {
  /** The index in `Step.fetches` of the fetch that claimed this row, counted from 1. */
  place: number;
  id: number;
  attempt: number;
  retries: number;
  redelivered: boolean;
  /** Null for a message that this same statement published, since the client has its content already. */
  task: Task | null;
}

/**
 * Runs one step on the server.
 * @returns for each fetch, the deliveries that the session has claimed, oldest first
 * @throws CodedError `tasks-unavailable`; the server's error if the session is over or the publication's topology
 * outdated
 */
export async function runStep(database: Queryable, step: Step): Promise<ClaimedDelivery[][]> {
  const { session, settled, fetches, publication } = step;
  const rows = await database.rows<Row & Record<string, unknown>>(publication ? STEP_AND_PUBLISH : STEP, [
    session.id,
    session.epoch,
    ...settlementParameters(settled),
    fetches.map(({ queue }) => queue.id),
    fetches.map(({ slots }) => slots),
    fetches.map(({ floor }) => floor),
    ...(publication ? publicationParameters(publication) : []),
  ]);
  rows.sort((a, b) => a.id - b.id);
  return fetches.map(({ name, queue }, at) => {
    // Rows without a `task` are the first of the messages that this step published to the queue, in the same order.
    const copies = publication?.copies.filter(({ id }) => id === queue.id) ?? [];
    return rows
      .filter(({ place }) => place === at + 1)
      .map(({ id, attempt, retries, redelivered, task }) => {
        const sent = task ?? decodeTask(copies.shift()?.line ?? '');
        const { exchange, routingKey, envelope, redelivered: isMarked = false } = sent;
        const delivery = {
          queue: name,
          exchange,
          routingKey,
          envelope,
          ...attemptsOf({ attempt, retries }),
          redelivered: redelivered || isMarked,
        };
        return { id, session: session.id, queue, retries, delivery };
      });
  });
}
