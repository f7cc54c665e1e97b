import { toIds } from '../missing.ts';
import type { Erasure, KeyStore } from '../port.ts';

/** Creates a key store in memory. All processes of a simulated system share one. */
export function memoryKeyStore(): KeyStore {
  const secrets = new Map<string, Set<string>>();
  const erased = new Map<string, Erasure>();
  const find: KeyStore['find'] = async (subjects) =>
    new Map(
      subjects
        .filter((subject) => erased.has(subject) || secrets.has(subject))
        .map((subject) => [subject, erased.has(subject) ? 'erased' : [...(secrets.get(subject) ?? [])]]),
    );
  return {
    find,
    findIds: async (subjects) => toIds(await find(subjects)),
    async add(keys) {
      for (const { subject, secret } of keys)
        if (!erased.has(subject)) secrets.set(subject, (secrets.get(subject) ?? new Set<string>()).add(secret));
    },
    async erase(erasures) {
      for (const erasure of erasures) {
        secrets.delete(erasure.subject);
        if (!erased.has(erasure.subject)) erased.set(erasure.subject, erasure);
      }
    },
    erasures: async (since = '') => [...erased.values()].filter(({ at }) => at >= since),
    countErasures: async () => erased.size,
    async *all() {
      yield [...secrets].flatMap(([subject, own]) => [...own].map((secret) => ({ subject, secret })));
    },
    close: () => Promise.resolve(),
  };
}
