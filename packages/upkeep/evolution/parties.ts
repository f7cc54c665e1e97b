import { keyOf, type MessageRecord, type ServiceRecord } from './record.ts';

/** One service's view of one message, as deployed and as declared now. */
export interface Party {
  service: string;
  /** Whether the service is among those that are checked. The others stay as they are recorded. */
  checked: boolean;
  /** Whether the service has a record at all, and so is deployed. */
  deployed: boolean;
  before: MessageRecord | undefined;
  after: MessageRecord | undefined;
}

/** One message with all services that know it, or knew it. */
export interface Parties {
  /** The newest description of the message. */
  message: MessageRecord;
  owner: Party;
  /** All services that know the message, including its owner. */
  all: Party[];
}

export interface Releases {
  /** The services to check, as they are declared now. A service that was removed has no messages. */
  current: ServiceRecord[];
  /** The records of what is deployed, of these and of other services. */
  recorded: ServiceRecord[];
}

export function partiesOf({ current, recorded }: Releases): Parties[] {
  const index = (records: ServiceRecord[]) =>
    new Map(records.map(({ service, messages }) => [service, new Map(messages.map((each) => [keyOf(each), each]))]));
  const [now, then] = [index(current), index(recorded)];
  const services = [...new Set([...now.keys(), ...then.keys()])].sort();
  const messages = new Map([...then.values(), ...now.values()].flatMap((each) => [...each]));
  return [...messages].map(([key, message]) => {
    const partyOf = (service: string): Party => ({
      service,
      checked: now.has(service),
      deployed: then.has(service),
      before: then.get(service)?.get(key),
      after: (now.get(service) ?? then.get(service))?.get(key),
    });
    const users = services
      .filter((service) => service !== message.owner)
      .map(partyOf)
      .filter(({ before, after }) => before ?? after);
    const owner = services.includes(message.owner) ? partyOf(message.owner) : presumeOwner(message, users);
    return { message, owner, all: [owner, ...users] };
  });
}

/**
 * Makes up the owning service of a message from other services' copies of its contract, for when there is neither code
 * nor a deployment record of the owner.
 */
function presumeOwner(message: MessageRecord, users: Party[]): Party {
  const asOwned = (copies: (MessageRecord | undefined)[]) => {
    const [newest] = copies.filter((each) => each !== undefined).sort((a, b) => b.versions.length - a.versions.length);
    return newest && { ...newest, writes: newest.kind === 'event', reads: true };
  };
  const recorded = asOwned(users.map(({ before }) => before));
  const after = asOwned(users.flatMap((each) => [each.after, each.before]));
  // A service that begins to read an event does not make that event new.
  const before = recorded ?? (message.kind === 'event' ? after : undefined);
  return { service: message.owner, checked: false, deployed: true, before, after };
}

/** Returns the services that read or write a message, before or after the change. */
export function servicesThat(role: 'reads' | 'writes', { all }: Parties): string[] {
  return all.filter(({ before, after }) => before?.[role] || after?.[role]).map(({ service }) => service);
}

export function labelOf({ owner, name }: Pick<MessageRecord, 'owner' | 'name'>): string {
  return `${owner}.${name}`;
}
