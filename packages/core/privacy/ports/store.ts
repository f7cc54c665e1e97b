import { Problem } from '@tradewind/chassis/http/problem.ts';
import { kindOfLevel } from '@tradewind/event-store/levels/kinds.ts';
import type {
  AppendEffects,
  EventStore,
  LoadedStream,
  Snapshot,
  StoredResponse,
  StreamRead,
  StreamWrite,
} from '@tradewind/event-store/port.ts';
import { loadPages } from '@tradewind/event-store/stream-pages.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Replace } from '@tradewind/messages/personal.ts';
import { isSealed, isSealedBox, type KeyName } from '../cipher.ts';
import { valuesOf, type PersonalMessages } from '../personal-messages.ts';
import type { Sealer } from '../sealer.ts';

interface Append {
  writes: StreamWrite[];
  effects: AppendEffects | undefined;
}

/** Keeps personal values sealed in an event store, while its callers see them in clear. */
export function sealStore(store: EventStore, messages: PersonalMessages, sealer: Sealer) {
  return {
    sealAppend: (append: EventStore['append']) => sealAppend(append, messages, sealer),
    /** The store's other methods that meet personal values. */
    others: sealOthers(store, messages, sealer),
  };
}

function sealAppend(append: EventStore['append'], messages: PersonalMessages, sealer: Sealer): EventStore['append'] {
  const appendSealed = async (clear: Append, subjects: string[]) => {
    const { writes, effects } = await sealer.seal((replace) => inAppend(messages, clear, replace));
    const response = effects?.response && (await sealResponse(effects.response, subjects, sealer));
    return append(writes, response ? { ...effects, response } : effects);
  };
  return (writes, effects) => {
    const subjects = valuesOf((replace) => inAppend(messages, { writes, effects }, replace)).flatMap(
      ({ field, subject, value }) => (sealer.seals(field) || isSealed(value) ? [subject] : []),
    );
    return subjects.length > 0 ? appendSealed({ writes, effects }, subjects) : append(writes, effects);
  };
}

function sealOthers(store: EventStore, messages: PersonalMessages, sealer: Sealer): Partial<EventStore> {
  const snapshots = new SealedSnapshots(store, messages, sealer);
  const openLevels = <Level extends { name: string; data?: unknown }>(levels: Level[]) =>
    sealer.open((replace) => levels.map((level) => inLevel(messages, level, replace)));
  return {
    epoch: () => sealer.keyring.epoch() + (store.epoch?.() ?? 0),
    async load(wanted) {
      const loaded = await Promise.all((await store.load(wanted)).map((each, at) => snapshots.open(each, wanted[at])));
      return sealer.open((replace) =>
        loaded.map((each) => ({ ...each, events: each.events.map((event) => messages.replace(event, replace)) })),
      );
    },
    saveSnapshot: (stream, snapshot) => snapshots.save(stream, snapshot),
    findLevels: async (names) => openLevels(await store.findLevels(names)),
    listLevels: async (...page) => openLevels(await store.listLevels(...page)),
    findResponse: async (scope, key) => openResponse(await store.findResponse(scope, key), sealer),
    async readAll(...wanted) {
      const page = await store.readAll(...wanted);
      return sealer.open((replace) => page.map((each) => ({ ...each, event: messages.replace(each.event, replace) })));
    },
  };
}

function inAppend(messages: PersonalMessages, { writes, effects }: Append, replace: Replace): Append {
  const { tasks, levels } = effects ?? {};
  return {
    writes: writes.map((write) => ({
      ...write,
      events: write.events.map((event) => messages.replace(event, replace, write.stream)),
    })),
    effects: effects && {
      ...effects,
      ...(tasks && { tasks: tasks.map((task) => ({ ...task, envelope: messages.replace(task.envelope, replace) })) }),
      ...(levels && { levels: levels.map((level) => inLevel(messages, level, replace)) }),
    },
  };
}

function inLevel<Level extends { name: string; data?: unknown }>(
  messages: PersonalMessages,
  level: Level,
  replace: Replace,
): Level {
  const data = kindOfLevel(level.name)?.needsSealing ? messages.replaceEmbedded(level.data, replace) : level.data;
  return data === level.data ? level : { ...level, data };
}

/**
 * Encrypts a stored response with the keys of the people in its commit. The request's fingerprint is encrypted too,
 * since that hash would confirm a guess at the request. The read-your-writes token `after` stays readable for the
 * ledger.
 */
async function sealResponse(response: StoredResponse, subjects: string[], sealer: Sealer): Promise<StoredResponse> {
  const { scope, fingerprint, body } = response;
  const { after } = asRecord(body) as { after?: unknown };
  const box = await sealer.sealBox({ fingerprint, body }, subjects, ['response', scope]);
  return {
    ...response,
    fingerprint: 'sealed',
    clearFingerprint: fingerprint,
    body: { ...box, ...(typeof after === 'string' && { after }) },
  };
}

async function openResponse(stored: StoredResponse | undefined, sealer: Sealer): Promise<StoredResponse | undefined> {
  if (stored?.fingerprint !== 'sealed' || !isSealedBox(stored.body)) return stored;
  const opened = await sealer.openBox(stored.body, ['response', stored.scope]);
  if (opened === undefined)
    throw new Problem(
      'idempotency-key-reused',
      "This Idempotency-Key was answered, and the answer erased with a person's data.",
    );
  return { ...stored, ...opened };
}

/**
 * Encrypts each snapshot with the keys of all people in its stream. After an erasure the snapshot is unreadable, and
 * the state is rebuilt from the events.
 */
class SealedSnapshots {
  readonly #store: EventStore;
  readonly #messages: PersonalMessages;
  readonly #sealer: Sealer;

  constructor(store: EventStore, messages: PersonalMessages, sealer: Sealer) {
    this.#store = store;
    this.#messages = messages;
    this.#sealer = sealer;
  }

  async save(stream: string, snapshot: Snapshot): Promise<void> {
    const { keyring } = this.#sealer;
    const epoch = keyring.epoch();
    const names = await this.#findKeys({ stream, snapshotSchema: snapshot.schema });
    const found = names.length > 0 ? [...(await keyring.toOpen(names))] : [];
    // The state may hold data of a person whose erasure this process has only just learned of.
    if (keyring.epoch() !== epoch) return;
    const live = found.flatMap(([subject, secrets]) => (secrets === 'erased' ? [] : [subject]));
    const state = live.length > 0 ? await this.#sealer.sealBox(snapshot.state, live, [stream]) : snapshot.state;
    await this.#store.saveSnapshot(stream, { ...snapshot, state });
  }

  async open(loaded: LoadedStream, { isPaged = false }: Partial<StreamRead> = {}): Promise<LoadedStream> {
    const { stream, snapshot } = loaded;
    if (!isSealedBox(snapshot?.state)) return loaded;
    const state = await this.#sealer.openBox(snapshot.state, [stream]);
    // A state has no marks, so all its values count as personal.
    this.#sealer.known.add(state);
    return state === undefined
      ? this.#load({ stream, after: 0, isPaged })
      : { ...loaded, snapshot: { ...snapshot, state } };
  }

  /** Lists the keys that a stream's last snapshot and the events after it are sealed with. */
  async #findKeys(wanted: StreamRead): Promise<KeyName[]> {
    const names = new Map<string, KeyName>();
    for await (const { snapshot, events } of loadPages(this.#store, wanted)) {
      const boxed = isSealedBox(snapshot?.state) ? snapshot.state.keys : [];
      for (const name of [...boxed, ...events.flatMap((event) => this.#messages.keysIn(event))])
        names.set(`${name.key} ${name.subject}`, name);
    }
    return [...names.values()];
  }

  async #load(wanted: StreamRead): Promise<LoadedStream> {
    const [loaded = { stream: wanted.stream, version: 0, events: [] }] = await this.#store.load([wanted]);
    return loaded;
  }
}
