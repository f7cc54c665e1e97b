import { configErrors } from '@tradewind/chassis/config.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { hideTexts } from '@tradewind/chassis/private-texts.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { wireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Contract, EventType } from '@tradewind/messages/contract.ts';
import { replacePersonal, type PersonalField } from '@tradewind/messages/personal.ts';
import { scopedText, tenantField } from '@tradewind/messages/tenant.ts';
import { isSealedBox } from './cipher.ts';
import { ErasureJournal } from './erasure-journal.ts';
import { privacyErrors, privacyProblems } from './errors.ts';
import { Keyring } from './keyring.ts';
import { memoryKeyStore } from './keys/memory/store.ts';
import { KEYS_VARIABLE, type KeyStore } from './keys/port.ts';
import { textsIn } from './mentions.ts';
import { marksOf, PersonalMessages, valuesOf } from './personal-messages.ts';
import { SealedBrokers } from './ports/brokers.ts';
import { sealStore } from './ports/store.ts';
import { personalDataRoutes } from './routes.ts';
import type { FindOpenSaga } from './search.ts';
import { Sealer } from './sealer.ts';
import { replaceSealed } from './sealed-values.ts';
import { isSealing } from './settings.ts';
import { systemKeysOf, type SystemKeys } from './system-keys.ts';

/** The event store, as it is beneath the sealing, and the key store. */
interface Ports {
  store?: EventStore | undefined;
  keys?: KeyStore | undefined;
}

/** The place that is bound into the encryption of a note, so that no other sealed value passes for one. */
const NOTE = ['note'];

type Described<Data> = Pick<EventType, 'definition'> & ((data: Data) => unknown);

/** What the parts of a service get to seal and open data themselves. Each method throws as `Sealer` does. */
export interface Personal {
  /** Seals the personal fields in the data of a message. They keep their types, but are opaque until opened. */
  seal<Data>(message: Described<never>, data: Data): Promise<Data>;
  /**
   * Decrypts values that have the personal fields and person ids of a message, with at most one read of the key store.
   */
  open<Data>(message: Described<never>, all: Data[]): Promise<Data[]>;
  /**
   * Decrypts the sealed values anywhere in plain objects and lists.
   * @throws TypeError for a value that is not under the name of its field
   */
  openWithin<Value>(value: Value): Promise<Value>;
  /**
   * Refuses a request whose message has a value of an erased person, which would be stored as its placeholder.
   * @throws Problem `person-erased`
   */
  checkNotErased(message: Described<never>, data: unknown): Promise<void>;
  /** Whether a person of the current tenant is erased, as far as this process has learned. */
  isErased(id: string): Promise<boolean>;
  /** Decrypts the sealed values of messages that are in their wire format. */
  openAll<Message extends WireMessage>(messages: Message[]): Promise<Message[]>;
  /** Seals the personal values of messages that are in their wire format. */
  sealAll<Message extends WireMessage>(messages: Message[]): Promise<Message[]>;
  /** Takes out of a text the personal values of a message, and all others that this process has had in clear. */
  hideIn(text: string, message: WireMessage): string;
  /** Returns a message as a queue or the log would deliver it: with placeholders for the values of erased people. */
  asDelivered<Message extends WireMessage>(message: Message): Promise<Message>;
  /**
   * Returns the service's store with reads that decrypt only stored responses, so that a load never waits for a key.
   */
  leaveSealed(store: EventStore): EventStore;
  /**
   * Seals a message that is in its wire format, and a note about it that has no schema, such as a hash of the request.
   * The note is encrypted as a whole with the keys of the people in the message, if it has any.
   */
  sealWithNote(message: WireMessage, note: unknown): Promise<{ message: WireMessage; note: unknown }>;
  /** Decrypts a note of `sealWithNote`. The result is undefined if one of its people is erased. */
  openNote(note: unknown): Promise<unknown>;
  /** Seals or opens rows of the current tenant that are JSON texts with these personal fields. */
  rows(verb: 'seal' | 'open', fields: readonly PersonalField[], rows: string[]): Promise<string[]>;
  /** For the runtime. It is absent if the service seals nothing, and has no key store. */
  readonly systemKeys?: SystemKeys;
}

interface PersonalDataOptions {
  contract: Contract;
  messages: PersonalMessages;
  ports: Ports;
  runtime: ServiceRuntime;
  settings: Record<string, unknown>;
}

export type Sealing = ReturnType<typeof createPersonalData>;

/**
 * Sets up the encryption of personal data for one process of a service. It does no I/O.
 * @returns the stages of the `store` and the `brokers`, `personal` for the service's parts, and a `part` with the admin routes
 */
export function createPersonalData({ contract, messages, ports, runtime, settings }: PersonalDataOptions) {
  const { store, keys } = ports;
  const seals = (field: PersonalField) => isSealing(field, settings);
  const isOn = messages.fields.some(seals);
  const journal = store && new ErasureJournal(store, contract.service, runtime);
  const keyring = new Keyring(keys ?? absentKeyStore(), journal, runtime);
  const sealer = new Sealer(keyring, seals);
  const brokers = new SealedBrokers(messages, sealer);
  const sagaFinders: FindOpenSaga[] = [];
  return {
    /** Gets a function for each saga of the service, once the parts exist. */
    sagaFinders,
    store: store && sealStore(store, messages, sealer),
    brokers,
    /** Takes personal values out of error texts. */
    known: sealer.known,
    keyring,
    personal: createPersonal(messages, sealer, store, keys !== undefined),
    part: {
      routes: personalDataRoutes({
        contract,
        store,
        messages,
        sealer,
        hasKeys: keys !== undefined,
        runtime,
        sagaFinders,
      }),
      problems: privacyProblems,
      start(): Stoppable[] {
        if (isOn && !keys)
          throw configErrors.error(
            'config-invalid',
            `${KEYS_VARIABLE}: ${contract.service} seals personal data, and needs it`,
          );
        keyring.start(isOn);
        return [keyring];
      },
    },
  };
}

/** Creates the route that finds a person's events and open sagas in a service without marks. */
export function createPersonSearch(
  options: Omit<PersonalDataOptions, 'messages' | 'settings'>,
  hasTenants: boolean,
  finders: FindOpenSaga[],
) {
  const { part, sagaFinders } = createPersonalData({
    ...options,
    messages: PersonalMessages.none(hasTenants),
    settings: {},
  });
  sagaFinders.push(...finders);
  return { routes: part.routes.filter(({ method }) => method === 'GET'), problems: part.problems };
}

function createPersonal(
  messages: PersonalMessages,
  sealer: Sealer,
  raw: EventStore | undefined,
  hasKeys: boolean,
): Personal {
  return {
    ...((hasKeys || messages.fields.some(sealer.seals)) && { systemKeys: systemKeysOf(sealer.keyring) }),
    seal({ definition }, data) {
      const message = { type: wireType(definition), data, ...tenantField(currentTenant()) };
      return sealer.seal((replace) => messages.replace(message, replace).data);
    },
    async checkNotErased(message, data) {
      const scope = { tenant: currentTenant(), hasTenants: messages.hasTenants };
      if (await sealer.wouldDrop((replace) => replacePersonal(marksOf(message), data, replace, scope)))
        throw new Problem(
          'person-erased',
          'This person was erased, and no personal data is stored under the id again.',
        );
    },
    isErased: async (id) => hasKeys && sealer.keyring.knowsErased(scopedText(currentTenant(), id, messages.hasTenants)),
    open: ({ definition }, all) =>
      sealer.open((replace) => all.map((data) => messages.replace({ type: wireType(definition), data }, replace).data)),
    openWithin: (value) => sealer.open((replace) => replaceSealed(messages.fields, value, replace) as typeof value),
    openAll: (all) => sealer.open((replace) => all.map((message) => messages.replace(message, replace))),
    sealAll: (all) => sealer.seal((replace) => all.map((message) => messages.replace(message, replace))),
    hideIn(text, message) {
      const own = valuesOf((replace) => messages.replace(message, replace)).flatMap(({ value }) => textsIn(value));
      return hideTexts(sealer.known.hideIn(text), own);
    },
    async asDelivered(clear) {
      const sealed = await sealer.seal((replace) => messages.replace(clear, replace));
      return sealer.open((replace) => messages.replace(sealed, replace));
    },
    leaveSealed: (store) => (raw ? { ...raw, append: store.append, findResponse: store.findResponse } : store),
    async sealWithNote(clear, note) {
      const message = await sealer.seal((replace) => messages.replace(clear, replace));
      const subjects = [...new Set(messages.keysIn(message).map(({ subject }) => subject))];
      return { message, note: subjects.length > 0 ? await sealer.sealBox(note, subjects, NOTE) : note };
    },
    openNote: async (note) => (isSealedBox(note) ? sealer.openBox(note, NOTE) : note),
    async rows(verb, fields, rows) {
      const tenant = currentTenant();
      const parsed = rows.map((row): unknown => JSON.parse(row));
      const after = await sealer[verb]((replace) =>
        parsed.map((row) => replacePersonal(fields, row, replace, { tenant, hasTenants: messages.hasTenants })),
      );
      return after.map((row) => JSON.stringify(row));
    },
  };
}

/** A stand-in for the key store of a service that has none configured, in case it reads an encrypted value. */
export function absentKeyStore(): KeyStore {
  const detail = `a value is sealed, and ${KEYS_VARIABLE} is not set`;
  return { ...memoryKeyStore(), find: () => Promise.reject(privacyErrors.error('keys-unavailable', detail)) };
}
