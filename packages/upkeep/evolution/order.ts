import { listOf, type Finding } from './finding.ts';
import { labelOf, type Parties, type Party } from './parties.ts';
import { writtenVersionOf } from './record.ts';

/** One service must be deployed before another. */
export interface Precedence {
  first: string;
  then: string;
  message: string;
  why: string;
}

/**
 * Derives the deployment order: a message's receiver is deployed before its sender. An event's receivers are the
 * services that read it; a command's receiver is the service that owns it.
 */
export function precedencesOf(everything: Parties[]): Precedence[] {
  return [...ofNewVersions(everything), ...everything.flatMap(ofNewFields)];
}

function ofNewVersions(everything: Parties[]): Precedence[] {
  return everything.flatMap((parties) => {
    const { message, all } = parties;
    return all.flatMap((writer) => {
      const version = writer.after?.writes ? writtenVersionOf(writer.after) : 0;
      if (version <= (writer.before?.writes ? writtenVersionOf(writer.before) : 0)) return [];
      const what = version > 1 ? `version ${version} of ${labelOf(message)}` : labelOf(message);
      const [takes, makes] = message.kind === 'event' ? ['read', 'publishes'] : ['handle', 'sends'];
      return all
        .filter((reader) => reader !== writer && mustPrepare(reader, { writer, version, parties, everything }))
        .map(({ service }) => ({
          first: service,
          then: writer.service,
          message: labelOf(message),
          why: `${service} must ${takes} ${what} before ${writer.service} ${makes} it.`,
        }));
    });
  });
}

/** A receiver leaves a command with a field that it does not know to its next release, which holds up the sender's saga. */
function ofNewFields({ message, owner, all }: Parties): Precedence[] {
  if (message.kind !== 'command') return [];
  return all.flatMap(({ service, after }) => {
    if (service === owner.service || !after?.writes) return [];
    const at = writtenVersionOf(after) - 1;
    const known = owner.before?.versions[at]?.properties;
    const field = known && Object.keys(after.versions[at]?.properties ?? {}).find((name) => !(name in known));
    if (field === undefined) return [];
    const why = `${owner.service} must know the field ${field} of ${labelOf(message)} before ${service} sends it.`;
    return { first: owner.service, then: service, message: labelOf(message), why };
  });
}

interface NewWriting {
  writer: Party;
  version: number;
  parties: Parties;
  everything: Parties[];
}

function mustPrepare(reader: Party, writing: NewWriting): boolean {
  const { before, after } = reader;
  const { message, owner } = writing.parties;
  if (before?.reads) return before.versions.length < writing.version;
  // If the owner's record lacks the command, the owner must be deployed with it first.
  if (message.kind === 'command') return after ? after.reads : reader === owner;
  // A reader that runs already would skip a new event for good. A new service reads the log from its beginning.
  return after !== undefined && reader.deployed && !writing.writer.before && !isOnlyAskedLater(reader, writing);
}

/**
 * Whether an event only answers commands that the reader does not send yet, so that it cannot come before the reader is
 * deployed.
 */
function isOnlyAskedLater({ service, after }: Party, { everything }: NewWriting): boolean {
  const isSent = (type: string) =>
    everything.some(({ all }) =>
      all.some((each) => each.service === service && each.before?.writes && each.before.type === type),
    );
  return after?.answers !== undefined && !after.answers.some(isSent);
}

/**
 * Sorts the services that have a precedence into stages. The services of one stage can be deployed in any order.
 * @returns with `breaks` for the precedences that go in a circle; there are no stages then.
 */
export function planDeployment(precedences: Precedence[]): { stages: string[][]; breaks: Finding[] } {
  const stages: string[][] = [];
  let waiting = [...new Set(precedences.flatMap(({ first, then }) => [first, then]))].sort();
  while (waiting.length > 0) {
    const blocked = new Set(precedences.filter(({ first }) => waiting.includes(first)).map(({ then }) => then));
    const ready = waiting.filter((service) => !blocked.has(service));
    if (ready.length === 0) return { stages: [], breaks: findCircles(precedences) };
    stages.push(ready);
    waiting = waiting.filter((service) => blocked.has(service));
  }
  return { stages, breaks: [] };
}

function findCircles(precedences: Precedence[]): Finding[] {
  const leadsBack = ({ first, then }: Precedence): boolean => {
    const reached = new Set([then]);
    for (const service of reached) for (const each of precedences) if (each.first === service) reached.add(each.then);
    return reached.has(first);
  };
  const circular = precedences.filter(leadsBack);
  return circular.map(({ first, then, message, why }) => {
    const opposed = new Set(circular.filter((each) => each.then === first).map((each) => each.message));
    return {
      level: 'break',
      code: 'no-order',
      message,
      detail: `No order of deployment is safe. ${why} But ${first} must wait because of ${listOf([...opposed])}.`,
      services: [first, then],
      cure: 'Make two releases, each with the changes of one direction, such as the commands first and then the events. If you deploy all services as one, as with `serve`, add --together.',
    };
  });
}
