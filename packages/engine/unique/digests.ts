import { createHmac } from 'node:crypto';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { SystemKeys } from '@tradewind/privacy/system-keys.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { tenantOfClaim } from '@tradewind/declaration/unique/keys.ts';
import { UNIQUE_NOTES } from './levels.ts';
import type { ByField } from '@tradewind/declaration/unique/rule.ts';

/** The level that names the service's secret, since two processes may each add one to the key store. */
const KEY_LEVEL = `${UNIQUE_NOTES}key`;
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
    const scopeOf = (key: string) => [this.#context.contract.service, this.#prefix, tenantOfClaim(key, id)];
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
      const [level] = await store.findLevels([KEY_LEVEL]);
      const found = await keys.secret((level?.data as { key: string } | undefined)?.key);
      if (!level) await store.append([], { levels: [{ name: KEY_LEVEL, expected: 0, data: { key: found.key } }] });
      return found.secret;
    });
    secret.catch(() => (this.#cached = undefined));
    this.#cached = { epoch, secret };
    return secret;
  }
}
