import { createHmac } from 'node:crypto';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SystemKeys } from '../../privacy/system-keys.ts';
import { tenantOfReservation } from '../keys.ts';
import type { ByField } from '../rule.ts';

type KeyName = { key?: string };

/** The level that names the service's secret, since two processes may each add one to the key store. */
const keyLevel = new TypedLevels<KeyName>('uniqueKey', {});
/** 132 bits in base64url. */
const DIGEST_LENGTH = 22;

/** Turns the values of one kind of aggregate into the digests that are stored in their place. */
export class Digests {
  readonly #context: PartContext;
  readonly #prefix: string;
  readonly #keys: SystemKeys | undefined;
  #cached: { epoch: number | undefined; secret: Promise<string> } | undefined;

  /** @param keys given if the values may be personal. Nobody can then test a guess without the key store. */
  constructor(context: PartContext, prefix: string, keys: SystemKeys | undefined) {
    this.#context = context;
    this.#prefix = prefix;
    this.#keys = keys;
  }

  async of(stream: string, values: ByField): Promise<ByField> {
    const entries = Object.entries(values);
    const secret = this.#keys && entries.length > 0 ? await this.#secret(this.#keys) : '';
    const id = stream.slice(this.#prefix.length);
    const scopeOf = (key: string) => [this.#context.contract.service, this.#prefix, tenantOfReservation(key, id)];
    const digest = (entry: [string, string]) =>
      createHmac('sha256', secret).update(JSON.stringify([scopeOf(entry[0]), entry]));
    return Object.fromEntries(
      entries.map((entry) => [entry[0], digest(entry).digest('base64url').slice(0, DIGEST_LENGTH)]),
    );
  }

  #secret(keys: SystemKeys): Promise<string> {
    const { store, runtime } = this.#context;
    const epoch = store.epoch?.();
    if (this.#cached && this.#cached.epoch === epoch) return this.#cached.secret;
    const secret = retryOnConflict(runtime, async () => {
      const { revision, data } = await keyLevel.read(store);
      const found = await keys.secret(data.key);
      if (revision === 0) await keyLevel.write(store, 0, { key: found.key });
      return found.secret;
    });
    secret.catch(() => (this.#cached = undefined));
    this.#cached = { epoch, secret };
    return secret;
  }
}
