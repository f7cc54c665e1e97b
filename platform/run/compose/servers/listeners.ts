import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { writeFileAtomically } from '../../os/atomic-write.ts';
import { quoteIfNeeded } from '../../os/shell-quote.ts';
import type { ServerAccess } from './access.ts';
import { userNamesOf, NAMES_OF_SERVERS, type Listener } from './accounts.ts';

const ENTRY = /^([a-z](?:[a-z0-9-]*[a-z0-9])?)=(.+)$/;

/** Reads `NAME=TOPIC,TOPIC`, with spaces between listeners. @throws Error in one line */
export function parseListeners(system: System, text = ''): Listener[] {
  const known = system.services.flatMap((each) => accessOf(each).log?.writes ?? []);
  const taken = new Set([...userNamesOf(system), ...NAMES_OF_SERVERS]);
  return (text.match(/\S+/g) ?? []).map((entry) => {
    const [, name, list] = ENTRY.exec(entry) ?? [];
    if (name === undefined || list === undefined)
      throw new Error(`LISTENERS must be NAME=TOPIC,TOPIC with spaces between listeners, not ${JSON.stringify(entry)}`);
    if (taken.has(name)) throw new Error(`the listener ${name} has the name of another user: choose another`);
    taken.add(name);
    const topics = list.split(',');
    const unknown = topics.find((topic) => !known.includes(topic));
    if (unknown !== undefined)
      throw new Error(`the listener ${name} reads ${JSON.stringify(unknown)}, but the topics are ${known.join(', ')}`);
    return { name, topics };
  });
}

/**
 * Writes `listeners/NAME.env` with each listener's Kafka connection settings. The variable names are the same as in a
 * listener's Secret in a cluster.
 */
export function writeListenerFiles(folder: string, listeners: readonly Listener[], access: ServerAccess): void {
  const own = path.join(folder, 'listeners');
  rmSync(own, { recursive: true, force: true });
  for (const { name, topics } of listeners) {
    const { brokers, password } = access.brokers(name).kafka;
    const variables = {
      KAFKA_BROKERS: brokers.join(','),
      KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
      KAFKA_MECHANISM: 'PLAIN',
      KAFKA_USERNAME: name,
      KAFKA_PASSWORD: password,
      KAFKA_GROUP: name,
      KAFKA_TOPICS: topics.join(','),
      KAFKA_CA_FILE: access.caFile,
    };
    const lines = Object.entries(variables).map(([variable, value]) => `${variable}=${quoteIfNeeded(value)}\n`);
    mkdirSync(own, { recursive: true });
    writeFileAtomically(path.join(own, `${name}.env`), lines.join(''), 0o600);
  }
}
