import type { System } from '@tradewind/core/systems/system.ts';
import { hasKeys } from './copy-keys.ts';
import type { MoveMark, OldDatabase } from './ends.ts';
import { topicNamesOf } from './inventory.ts';
import { findTopicMisfit, readEndsIfAny } from './log/check-topic.ts';
import type { NewServers } from './new-servers.ts';
import { judgeRecords, type Standing } from './standing.ts';
import { findData } from './tables/find-writes.ts';
import { isInUse, readMoveRecord } from './tables/move-record.ts';

/** Reads the records on the new databases, and judges them. @throws Error in one line */
export async function readStanding(old: OldDatabase, servers: NewServers, mark?: MoveMark): Promise<Standing> {
  const records = servers.databases.map(async ({ name, session }) => ({ name, record: await readMoveRecord(session) }));
  return judgeRecords({ source: old.identity, mark, databases: await Promise.all(records) });
}

/**
 * Checks that the new servers are empty, or hold nothing but the beginning of this move. It writes nothing.
 * @throws Error in one line
 */
export async function checkServers(system: System, old: OldDatabase, servers: NewServers): Promise<Standing> {
  const standing = await readStanding(old, servers, await old.readMark());
  if (standing.type === 'moved') return standing;
  for (const { name, session } of servers.databases.filter((each) => standing.unrecorded.includes(each.name))) {
    const table = await findData(session);
    if (table !== undefined) throw notEmpty(`the database ${name} has rows in ${table}`);
    if (await isInUse(session)) throw new Error(`the new database ${name} is in use: stop the new services first`);
  }
  if (standing.move === undefined) await checkBrokersEmpty(system, servers);
  if (old.keysTable !== undefined) await checkKeyStore(servers, standing.move === undefined);
  for (const topic of topicNamesOf(system)) {
    const misfit = await findTopicMisfit(old.log, servers.log, topic);
    if (misfit) throw new Error(`${misfit}; move to servers without that topic`);
  }
  return standing;
}

async function checkBrokersEmpty(system: System, { log, queues }: NewServers): Promise<void> {
  for (const topic of topicNamesOf(system))
    if ((await readEndsIfAny(log, topic)).some(({ next }) => next > 0))
      throw notEmpty(`the topic ${topic} has records`);
  for (const { topology, intake } of queues)
    for (const { name } of topology.queues)
      if ((await intake.count(name)) > 0) throw notEmpty(`the queue ${name} has messages`);
}

async function checkKeyStore({ personalKeys }: NewServers, mustBeEmpty: boolean): Promise<void> {
  if (personalKeys === undefined)
    throw new Error('the personal keys are in the old database: name their new store in NEW_PERSONAL_KEYS_URL');
  if (mustBeEmpty && (await hasKeys(personalKeys))) throw notEmpty('the store of personal keys has keys or erasures');
}

function notEmpty(how: string): Error {
  return new Error(`the new servers are not empty: ${how}`);
}
